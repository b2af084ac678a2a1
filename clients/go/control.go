// This file is the client of the control API (docs/reference/control-api.yaml).

package azimuthtest

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"
)

// Parameters are the members of a JSON object, with the names that the control API gives them.
type Parameters map[string]any

// direct uses no proxy, and keeps no connection that a fault could break. A verdict on much data takes the longest.
var direct = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: 5 * time.Minute}

// rejection is an error response of the cluster.
type rejection struct {
	status  int
	message string
}

func (r *rejection) Error() string { return r.message }

// Post calls any POST route of the control API, such as "/api/request-log", and decodes the response into reply.
// Both body and reply may be nil.
func (c *Cluster) Post(path string, body, reply any) {
	c.t.Helper()
	must(c.t, c.post(path, body, reply))
}

func (c *Cluster) post(path string, body, reply any) error {
	if body == nil {
		body = Parameters{}
	}
	return c.call(http.MethodPost, path, body, reply)
}

func (c *Cluster) call(method, path string, body, reply any) error {
	if c.ControlURL == "" {
		return errors.New("fault search controls this cluster, so the test cannot use faults, verdicts or resets")
	}
	header := http.Header{"Content-Type": {"application/json"}}
	if login := os.Getenv("AZIMUTH_LOGIN"); login != "" {
		header.Set("Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(login)))
	}
	return sendJSON(method, strings.TrimRight(c.ControlURL, "/")+path, header, body, reply)
}

func sendJSON(method, url string, header http.Header, body, reply any) (err error) {
	var content []byte
	if body != nil {
		if content, err = json.Marshal(body); err != nil {
			return err
		}
	}
	request, err := http.NewRequest(method, url, bytes.NewReader(content))
	if err != nil {
		return err
	}
	request.Header = header
	response, err := direct.Do(request)
	if err != nil {
		return fmt.Errorf("the cluster does not respond: %w", err)
	}
	defer response.Body.Close()
	if content, err = io.ReadAll(response.Body); err != nil {
		return fmt.Errorf("the cluster's response is incomplete: %w", err)
	}
	if response.StatusCode >= http.StatusMultipleChoices {
		return rejectionOf(response.StatusCode, content)
	}
	if reply == nil {
		return nil
	}
	return json.Unmarshal(content, reply)
}

func rejectionOf(status int, content []byte) error {
	var reply struct{ Error string }
	if json.Unmarshal(content, &reply) == nil && reply.Error != "" {
		return &rejection{status, reply.Error}
	}
	return &rejection{status, fmt.Sprintf("the cluster responded with status %d: %.500s", status, content)}
}

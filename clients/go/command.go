// This file finds the azimuth command.

package azimuthtest

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// word matches a quoted or a plain word. A backslash is an ordinary character, as in the paths of Windows.
var word = regexp.MustCompile(`"([^"]*)"|'([^']*)'|(\S+)`)

// findCommand returns AZIMUTH_COMMAND, or the nearest command in node_modules/.bin, or the one on PATH. It does not
// fall back to npx, which would download an unrelated package of that name.
func findCommand() ([]string, error) {
	if configured := strings.TrimSpace(os.Getenv("AZIMUTH_COMMAND")); configured != "" {
		return splitCommand(configured), nil
	}
	folder, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	for previous := ""; folder != previous; previous, folder = folder, filepath.Dir(folder) {
		if path, err := exec.LookPath(filepath.Join(folder, "node_modules", ".bin", "azimuth")); err == nil {
			return []string{path}, nil
		}
	}
	if path, err := exec.LookPath("azimuth"); err == nil {
		return []string{path}, nil
	}
	return nil, errors.New("the azimuth command is neither in node_modules/.bin nor on PATH: " +
		"install Azimuth's npm package, or set AZIMUTH_COMMAND")
}

func splitCommand(line string) []string {
	if _, err := os.Stat(line); err == nil {
		return []string{line}
	}
	var words []string
	for _, match := range word.FindAllStringSubmatch(line, -1) {
		words = append(words, strings.Join(match[1:], ""))
	}
	return words
}

// This file points the AWS SDK at a cluster.

package azimuthtest

import (
	"context"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

// Config returns the settings for clients of the SDK v2, as in dynamodb.NewFromConfig(cluster.Config()).
func (c *Cluster) Config() aws.Config {
	key := aws.Credentials{AccessKeyID: c.AccessKeyID, SecretAccessKey: c.SecretAccessKey}
	return aws.Config{
		BaseEndpoint: aws.String(c.Endpoint),
		Region:       c.Region,
		Credentials:  aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) { return key, nil }),
	}
}

// FixtureConfig is like Config, for a test's own setup and checks: fault search injects no faults into their requests.
func (c *Cluster) FixtureConfig() aws.Config {
	config := c.Config()
	config.APIOptions = append(config.APIOptions, smithyhttp.SetHeaderValue(exemptHeader, "1"))
	return config
}

// Setenv points the AWS variables at the cluster until the test ends, for code that calls config.LoadDefaultConfig.
// Like t.Setenv, it cannot be used in a parallel test.
func (c *Cluster) Setenv() {
	c.t.Helper()
	for name, value := range c.variables {
		if strings.HasPrefix(name, "AWS_") && value != nil {
			c.t.Setenv(name, *value)
		}
	}
	c.t.Setenv("AWS_REGION", c.Region)
}

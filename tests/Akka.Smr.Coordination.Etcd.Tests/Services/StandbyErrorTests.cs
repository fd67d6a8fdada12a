using Akka.Smr.Coordination.Etcd.Errors;
using Grpc.Core;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Services;

/// <summary>Tests the error that etcd's clients get at a standby site.</summary>
public sealed class StandbyErrorTests
{
    [Fact]
    public void Request_that_needs_the_primary_gets_the_error_after_which_etcds_client_tries_another_endpoint()
    {
        var status = Failures.StatusOf(new SmrRejectedException(SmrRejection.NotPrimary, "The site west is the standby."));

        Assert.Equal((StatusCode.FailedPrecondition, "etcdserver: rpc not supported for learner"), (status.StatusCode, status.Detail));
    }
}

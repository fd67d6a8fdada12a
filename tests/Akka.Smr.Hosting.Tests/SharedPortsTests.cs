using System.Net;
using Akka.Shared;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Tests the rule for port conflicts on macOS. It opens no socket.</summary>
public sealed class SharedPortsTests
{
    [Theory]
    [InlineData("0.0.0.0:7", "127.0.0.1:7", true)]
    [InlineData("[::1]:7", "[::]:7", true)]
    [InlineData("127.0.0.2:7", "127.0.0.1:7", false)]
    [InlineData("0.0.0.0:8", "127.0.0.1:7", false)]
    [InlineData("0.0.0.0:7", "[::1]:7", false)]
    public void Wildcard_conflicts_with_each_address_of_its_family_and_port(string one, string other, bool conflicts) =>
        Assert.Equal(conflicts, SharedPorts.Overlap(IPEndPoint.Parse(one), IPEndPoint.Parse(other)));
}

using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Tests the example with TLS enabled by a <c>--config</c> file.</summary>
[Collection(TestCollections.IdleProcesses)]
public sealed class TlsTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Group_with_TLS_serves_requests_and_adds_a_member()
    {
        using var tls = new SelfSigned();
        using var config = new TemporaryFile(tls.Configuration);
        await using var group = new StoreGroup("--config", config.Path);
        await group.Bootstrap();
        await StoreGroup.Execute(group["n1"], new { op = "put", key = "k", value = "v" });
        Assert.Equal("v", await StoreGroup.Read(group["n3"], "k"));

        var fourth = group["n4"];
        group.StartNode(fourth, "--bootstrap", "join");
        await Polling.Until(
            "n4 is added",
            () => group["n1"].Post("/v1/admin/members", $$$"""{"add":{"name":"n4","address":"{{{fourth.Akka}}}","kind":"voter"}}"""),
            answer => answer.IsDone);

        Assert.Equal("v", await StoreGroup.Read(fourth, "k"));
    }
}

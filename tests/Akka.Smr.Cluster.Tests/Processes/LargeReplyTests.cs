using System.Net;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Tests a reply that cannot be delivered because it exceeds the session's reply limit.</summary>
[Collection(TestCollections.Processes)]
public sealed class LargeReplyTests
{
    [Fact]
    [Hazard("40")]
    public async Task Retry_whose_reply_was_not_retained_is_deduplicated_and_reported_as_applied()
    {
        using var config = new TemporaryFile("akka.smr.groups.store.sessions.max-reply-bytes = 64 KiB");
        await using var group = await StoreGroup.Start("--config", config.Path);
        var command = new { op = "append", key = "k", value = new string('x', 70_000), session = "s", seq = 1 };

        // The first call is a retry already if an election or a slow reply has made its node send the command again.
        await Polling.Until(
            "the command is applied",
            () => group["n1"].Command(command),
            static answer => answer.IsDone || answer.Text.Contains("reply_unreadable", StringComparison.Ordinal));

        ExpectUnreadable(await group["n2"].Command(command), "sessions.max-reply-bytes");

        Assert.Equal(70_000, (await StoreGroup.Read(group["n3"], "k"))!.Length);
    }

    private static void ExpectUnreadable(StoreResponse answer, string key)
    {
        Assert.Equal("reply_unreadable", answer.Expect(HttpStatusCode.GatewayTimeout).Field("error"));
        Assert.Equal("unknown", answer.Field("applied"));
        Assert.StartsWith("It was done", answer.Field("detail"), StringComparison.Ordinal);
        Assert.Contains(key, answer.Field("detail"), StringComparison.Ordinal);
    }
}

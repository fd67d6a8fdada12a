using System.Net;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Checks that a request rejected for overload tells the client when to retry.</summary>
[Collection(TestCollections.Processes)]
public sealed class OverloadTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Overloaded_node_rejects_requests_with_Retry_After()
    {
        await using var group = new StoreGroup();
        var leader = await group.StartAlone("n1", "--test-hooks", "--max-inflight", "1");
        (await leader.Post("/v1/test/journal", """{"delay_ms":100}""")).Expect(HttpStatusCode.OK);

        var answers = await Polling.Until(
            "one of many at once is refused",
            () => Task.WhenAll(Enumerable.Range(0, 10).Select(_ => leader.Command(new { op = "incr", key = "k" }))),
            all => all.Any(answer => answer.Status == HttpStatusCode.ServiceUnavailable && answer.Field("error") == "overloaded"));

        foreach (var answer in answers.Where(answer => answer.Field("error") == "overloaded"))
        {
            Assert.True(answer.IsRefused);
            Assert.Equal(TimeSpan.FromSeconds(1), answer.RetryAfter);
        }

        Assert.All(answers.Where(answer => answer.IsDone), answer => Assert.Null(answer.RetryAfter));
    }
}

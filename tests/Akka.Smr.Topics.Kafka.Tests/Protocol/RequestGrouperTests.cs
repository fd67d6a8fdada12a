using System.Threading.Channels;
using Akka.Smr.Topics.Kafka.Connections;
using Akka.Smr.Topics.Kafka.Wire;
using Xunit;

namespace Akka.Smr.Topics.Kafka.Tests.Protocol;

[Trait("Category", "Quick")]
public sealed class RequestGrouperTests
{
    private readonly Channel<ReceivedRequest> _requests = Channel.CreateBounded<ReceivedRequest>(RequestQueue.MaxRequests);

    [Theory]
    [InlineData("produce requests", 5)]
    [InlineData("another request", 1)]
    [InlineData("a disconnect", 1)]
    public async Task Request_after_a_full_window_waits_for_what_follows(string next, int expected)
    {
        var taking = (await AfterServing(5, Timeout.InfiniteTimeSpan)).Take();
        Assert.False(taking.IsCompleted);
        if (next == "a disconnect")
            _requests.Writer.Complete(new EndOfStreamException());
        else
            Send(4, next == "another request" ? ApiKey.Metadata : ApiKey.Produce);
        Assert.Equal(expected, (await taking.WaitAsync(Polling.DefaultTimeout)).Count);
    }

    [Theory]
    [InlineData(4, Timeout.Infinite)]
    [InlineData(5, 1)]
    public async Task Request_is_served_alone_without_a_full_window_or_after_the_wait(int inFlight, int waitMs) =>
        Assert.Single(await (await AfterServing(inFlight, TimeSpan.FromMilliseconds(waitMs))).Take().WaitAsync(Polling.DefaultTimeout));

    private async Task<RequestGrouper> AfterServing(int count, TimeSpan maxWait)
    {
        var grouper = new RequestGrouper(_requests, maxWait);
        Send(count, ApiKey.Produce);
        grouper.OnServed(await grouper.Take());
        Send(1, ApiKey.Produce);
        return grouper;
    }

    private void Send(int count, ApiKey key)
    {
        for (var i = 0; i < count; i++)
            _requests.Writer.TryWrite(new([0, (byte)key]));
    }
}

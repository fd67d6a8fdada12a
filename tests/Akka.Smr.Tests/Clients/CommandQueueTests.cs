using Akka.Smr.Clients;
using Akka.Smr.Runtime.Timers;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Tests the queue's length, by which a proxy decides that its group is overloaded.</summary>
public sealed class CommandQueueTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Command_that_has_timed_out_is_not_counted(bool isInOwnSession)
    {
        var queue = new CommandQueue(new Backoff(TimeSpan.Zero, TimeSpan.Zero, static _ => 0), new ProxySession(window: 1));
        var kind = isInOwnSession ? RequestKind.OwnSession : RequestKind.CallersSession;
        var commands = Enumerable.Range(1, 3)
            .Select(arrival => new PendingRequest(arrival, TimeSpan.Zero, "add", MessageKind.Command, caller: null) { Kind = kind })
            .ToList();
        commands.ForEach(queue.Enqueue);

        commands[0].MarkAnswered();

        Assert.Equal(2, queue.Count);
    }
}

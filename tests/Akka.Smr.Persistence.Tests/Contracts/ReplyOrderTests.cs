using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Persistence.Tests.Support;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Contracts;

/// <summary>Tests the order of the replies to an actor that does not wait for its writes.</summary>
public sealed class ReplyOrderTests
{
    private const int Events = 5000;

    [Fact]
    public async Task Deferred_handler_runs_after_the_handlers_of_all_earlier_events()
    {
        await using var node = new SingleNode();
        var actor = node.System.ActorOf(Props.Create<Counter>());
        for (var round = 1; round <= 5; round++)
        {
            actor.Tell("write");
            Assert.Equal(("deferred", round * Events), await actor.Ask<(string, int)>("defer", SingleNode.Timeout));
        }
    }

    private sealed class Counter : UntypedPersistentActor
    {
        private int _handled;

        public override string PersistenceId => "counter";

        protected override void OnRecover(object message)
        {
        }

        protected override void OnCommand(object message)
        {
            if (message is "write")
                PersistAllAsync(Enumerable.Repeat("event", Events), _ => _handled++);
            else
                DeferAsync("deferred", value => Sender.Tell((value, _handled)));
        }
    }
}

using System.Collections.Immutable;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Smr.Persistence.Tests.Support;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Queries;

/// <summary>Uses any journal plugin through Akka.Persistence's protocol, one request at a time.</summary>
internal sealed class JournalDriver
{
    private readonly Channel<object> _replies = Channel.CreateUnbounded<object>();
    private readonly IActorRef _journal;
    private readonly IActorRef _inbox;

    public JournalDriver(ActorSystem system, string plugin, IReadJournal queries)
    {
        _journal = Akka.Persistence.Persistence.Instance.Apply(system).JournalFor(plugin);
        _inbox = system.ActorOf(Props.Create<Inbox>(_replies.Writer));
        Queries = queries;
    }

    public IReadJournal Queries { get; }

    public async Task Write(string id, long first, object[] events)
    {
        var write = new AtomicWrite(
            events.Select(IPersistentRepresentation (value, i) => new Persistent(value, first + i, id, writerGuid: "w")).ToImmutableList());
        _journal.Tell(new WriteMessages([write], _inbox, 1));
        Assert.IsType<WriteMessagesSuccessful>(await Next());
        for (var i = 0; i < events.Length; i++)
            Assert.IsType<WriteMessageSuccess>(await Next());
    }

    public async Task Delete(string id, long to)
    {
        _journal.Tell(new DeleteMessagesTo(id, to, _inbox));
        Assert.IsType<DeleteMessagesSuccess>(await Next());
    }

    /// <summary>Returns a line for each replayed event, and one with the highest sequence number.</summary>
    public async Task<IReadOnlyList<string>> Replay(string id, long from, long to, long max)
    {
        _journal.Tell(new ReplayMessages(from, to, max, id, _inbox));
        var lines = new List<string>();
        object reply;
        while ((reply = await Next()) is ReplayedMessage { Persistent: var replayed })
            lines.Add($"{replayed.PersistenceId} {replayed.SequenceNr} {replayed.Payload}");
        return [.. lines, $"highest {Assert.IsType<RecoverySuccess>(reply).HighestSequenceNr}"];
    }

    private Task<object> Next() => _replies.Reader.ReadAsync().AsTask().WaitAsync(SingleNode.Timeout);

    private sealed class Inbox(ChannelWriter<object> replies) : UntypedActor
    {
        protected override void OnReceive(object message) => replies.TryWrite(message);
    }
}

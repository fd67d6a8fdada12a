using System.Globalization;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Values.Payloads;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.StateMachines;

/// <summary>
/// Base class for tests that play the replica and the snapshot store of a state machine. A test fails if an error is logged.
/// </summary>
public abstract class MachineTest : ActorSystemTest
{
    private readonly TestProbe _errors;

    protected MachineTest(string config = "")
        : base(ConfigurationFactory.ParseString(config + "\nakka.actor.serialize-messages = on"))
    {
        _errors = CreateTestProbe();
        Sys.EventStream.Subscribe(_errors.Ref, typeof(Error));
        Script = new LogScript(Sys);
    }

    internal LogScript Script { get; }

    internal GroupSettings Settings { get; set; } =
        new() { Name = "group", NodeName = "n1", SnapshotChunkBytes = 100, DigestIntervalEntries = 0 };

    protected override void AfterAll()
    {
        Assert.Null(_errors.ReceiveOne(TimeSpan.Zero));
        base.AfterAll();
    }

    protected void ExpectErrorLogged() => _errors.ExpectMsg<Error>();

    /// <summary>Creates and starts a state machine.</summary>
    internal Replica Start(Props machine)
    {
        var replica = Create(machine);
        replica.Tell(new StartMachine(Settings));
        replica.Probe.ExpectMsg<MachineStarted>();
        return replica;
    }

    internal Replica StartLedger(Spy? spy = null)
    {
        spy ??= new Spy();
        return Start(Props.Create(() => new Ledger(spy)));
    }

    /// <summary>Creates a state machine without starting it.</summary>
    internal Replica Create(Props machine)
    {
        var probe = CreateTestProbe();
        var parent = Sys.ActorOf(Props.Create(() => new MachineParent(machine, probe.Ref)));
        return new Replica(this, probe, parent, probe.ExpectMsg<MachineParent.Created>().Machine);
    }

    /// <summary>Applies the given number of commands to a ledger.</summary>
    internal void Run(Replica replica, int commands)
    {
        for (var i = 0; i < commands; i++)
            replica.Apply(Script.Command(new Add(string.Create(CultureInfo.InvariantCulture, $"key-{i:00}"), i + 1)));
    }

    internal object? Decode(in Outcome outcome) => UserPayload.Decode(Sys.Serialization, outcome.Payload);

    internal byte[] Encode(object? message) => UserPayload.Encode(Sys.Serialization, message);

    internal static string Text(in Outcome outcome) => Encoding.UTF8.GetString(outcome.Payload.Span);

    internal static SnapshotMeta MetaOf(EntryId id, long length = 0) =>
        new(new GroupId(new Guid(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11), 0), id, Raft.Membership.Configuration.Create([]), LogIndex.Zero, 0,
            default, length, 0);

    /// <summary>A state machine and the probe that plays its replica.</summary>
    internal sealed class Replica(MachineTest test, TestProbe probe, IActorRef parent, IActorRef machine)
    {
        public TestProbe Probe => probe;

        /// <summary>The address for replies. A reply straight to the probe could overtake a report that the parent forwards.</summary>
        public IActorRef Self => parent;

        public IActorRef Machine => machine;

        public void Tell(object message) => machine.Tell(message, Self);

        /// <summary>Applies entries and returns their outcomes.</summary>
        public Outcome[] Apply(params Entry[] entries)
        {
            Tell(new ApplyEntries(entries, WantReplies: true));
            var applied = probe.ExpectMsg<EntriesApplied>();
            Assert.Equal(entries[^1].Index, applied.UpTo);
            return applied.Outcomes.ToArray();
        }

        /// <summary>Applies one entry, asserts that it succeeded, and returns its reply.</summary>
        public object? Reply(Entry entry)
        {
            var outcome = Assert.Single(Apply(entry));
            Assert.Equal(ReplyKind.Done, outcome.Kind);
            return test.Decode(outcome);
        }

        public Outcome Ask(object query)
        {
            Tell(new RunQueries(new[] { new PendingQuery(7, test.Encode(query)) }));
            var answer = probe.ExpectMsg<QueriesRun>();
            Assert.Equal(7, answer.Queries.Span[0].Waiter);
            return answer.Outcomes.ToArray().Single();
        }

        public object? Value(object query)
        {
            var outcome = Ask(query);
            Assert.Equal(ReplyKind.Done, outcome.Kind);
            return test.Decode(outcome);
        }

        public StateDigest Digest()
        {
            Tell(new ComputeDigest(Self));
            return probe.ExpectMsg<DigestAnswer>().Digest;
        }

        public MachineFailed ExpectFailed() => probe.ExpectMsg<MachineFailed>();

        /// <summary>Takes a complete snapshot of the current state.</summary>
        public List<byte[]> Capture(EntryId at, Action<int>? between = null)
        {
            var pieces = new List<byte[]>();
            Tell(new TakeSnapshot(MetaOf(at), Self));
            for (var append = NextPiece(at, pieces); !append.IsLast; append = NextPiece(at, pieces))
            {
                between?.Invoke(pieces.Count);
                Tell(new SnapshotAppended(at));
            }

            return pieces;
        }

        /// <summary>Restores a complete snapshot.</summary>
        public void Restore(EntryId at, IReadOnlyList<byte[]> pieces, Action<int>? between = null)
        {
            Tell(new RestoreSnapshot(MetaOf(at, pieces.Sum(piece => piece.Length)), Self));
            Serve(at, pieces, between);
            var restored = new EntriesApplied(at.Index, default, default) { Confirmed = at.Index, IsRestored = true };
            Assert.Equal(restored, probe.ExpectMsg<EntriesApplied>() with { Retained = null });
        }

        /// <summary>Supplies the snapshot pieces that the state machine requests.</summary>
        public void Serve(EntryId at, IReadOnlyList<byte[]> pieces, Action<int>? between = null)
        {
            for (var i = 0; i < pieces.Count; i++)
            {
                Assert.Equal(i, probe.ExpectMsg<ReadSnapshot>().Piece);
                between?.Invoke(i);
                Tell(new SnapshotRead(at, i, pieces[i], i == pieces.Count - 1));
            }
        }

        private AppendSnapshot NextPiece(EntryId at, List<byte[]> pieces)
        {
            var append = probe.ExpectMsg<AppendSnapshot>();
            Assert.Equal(at, append.Id);
            pieces.Add(append.Bytes.ToArray());
            return append;
        }
    }
}

using Akka.Actor;
using Akka.Smr.Benchmarks.Machine;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Payloads;
using BenchmarkDotNet.Attributes;

namespace Akka.Smr.Benchmarks.Micro;

/// <summary>
/// Measures applying a committed 128-byte write through the state machine's actor, including creating its reply. Like all commands, it runs
/// in a session.
/// </summary>
public class ApplyBenchmarks
{
    private const int Entries = 64 * 1024;

    private ActorSystem _system = null!;
    private IActorRef _replica = null!;
    private byte[] _body = null!;
    private long _last;
    private ApplyEntries[] _batches = [];

    /// <summary>The number of entries applied per batch.</summary>
    [Params(1, 64)]
    public int Batch { get; set; }

    [GlobalSetup]
    public void Setup()
    {
        _system = ActorSystem.Create("micro", NodeConfiguration.Blobs + "\nakka.loglevel = WARNING");
        _replica = _system.ActorOf(Props.Create(() => new Replica()));
        _body = UserPayload.Encode(_system.Serialization, new Write(0, new byte[128]));
        Apply([new ApplyEntries(new[] { Next(EntryKind.OpenSession, default) }, WantReplies: true)]);
    }

    /// <summary>Creates the entries in advance, because that is the leader's work and not part of applying them.</summary>
    [IterationSetup]
    public void WriteEntries() =>
        _batches = [.. Enumerable.Range(0, Entries / Batch).Select(_ => new ApplyEntries(Several(), WantReplies: true))];

    [GlobalCleanup]
    public void Cleanup() => _system.Terminate().Wait();

    [Benchmark(OperationsPerInvoke = Entries)]
    public void Entry() => Apply(_batches);

    private void Apply(ApplyEntries[] batches)
    {
        var round = new Round(batches);
        _replica.Tell(round);
        round.Done.Wait();
    }

    private Entry[] Several()
    {
        var entries = new Entry[Batch];
        for (var i = 0; i < Batch; i++)
        {
            // The session was opened by the first entry, and this is its next command.
            var command = new SessionCommand(1, default, _last, _last - 1, _body);
            entries[i] = Next(EntryKind.SessionCommand, command.Encode());
        }

        return entries;
    }

    private Entry Next(EntryKind kind, ReadOnlyMemory<byte> payload) =>
        new(new EntryId(new LogIndex(++_last), new Term(1)), kind, _last, _last, payload);

    private sealed record Round(ApplyEntries[] Batches) : INoSerializationVerificationNeeded
    {
        public ManualResetEventSlim Done { get; } = new();
    }

    /// <summary>A stand-in for the replica. Like a real one, it keeps a few batches in flight.</summary>
    private sealed class Replica : UntypedActor
    {
        private readonly IActorRef _machine = Context.ActorOf(Props.Create(() => new Cell()));
        private Round? _round;
        private int _sent;
        private int _applied;

        protected override void PreStart() => _machine.Tell(new StartMachine(new GroupSettings { Name = "g", NodeName = "n1" }));

        protected override void OnReceive(object message)
        {
            if (message is Round round)
            {
                (_round, _sent, _applied) = (round, 0, 0);
                for (var i = 0; i < 4; i++)
                    SendNextBatch();
            }
            else if (message is EntriesApplied)
            {
                SendNextBatch();
                if (++_applied == _round!.Batches.Length)
                    _round.Done.Set();
            }
            else if (message is MachineFailed failed)
            {
                throw new InvalidOperationException("The machine has failed.", failed.Cause);
            }
        }

        private void SendNextBatch()
        {
            if (_sent < _round!.Batches.Length)
                _machine.Tell(_round.Batches[_sent++]);
        }
    }

    /// <summary>A minimal state machine.</summary>
    private sealed class Cell : StateMachineActor
    {
        private byte[] _bytes = [];

        public Cell()
        {
            Command<Write>(write =>
            {
                _bytes = write.Bytes;
                return null;
            });
            Snapshot(() => new Value(_bytes), value => _bytes = value.Bytes);
        }
    }
}

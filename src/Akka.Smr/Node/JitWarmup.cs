using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Node;

/// <summary>
/// JIT-compiles the command path while the first replica of a process recovers from storage. Three in-memory Raft cores elect a leader and
/// commit one command, using the real wire and journal formats. This compiles only code that will run, and gives a follower the leader's
/// code before it needs it. It shares no state with any group.
/// </summary>
internal sealed class JitWarmup
{
    private static int _hasStarted;

    private readonly GroupId _group = new(Guid.AllBitsSet, 1);
    private readonly Dictionary<Identity, RaftReplica> _cores = [];
    private readonly Queue<(Identity To, Input Input)> _inputs = [];
    private readonly DigestChain _chain = new();
    private int _applied;

    /// <summary>
    /// Runs the warm-up on its own thread, once per process. It is skipped on a single CPU core, where it gains nothing, and in
    /// simulations, which have no threads.
    /// </summary>
    public static void Start(ActorSystem system)
    {
        if (Environment.ProcessorCount == 1 || DedicatedThreadScheduler.Of(system) is not DedicatedThreadScheduler
            || Interlocked.Exchange(ref _hasStarted, 1) == 1)
            return;
#pragma warning disable RS0030 // The replicas' threads are busy with recovery, and the .NET thread pool belongs to the application.
        new Thread(TryRun) { IsBackground = true, Name = "smr-jit-warmup" }.Start();
#pragma warning restore RS0030

        void TryRun()
        {
            try
            {
                new JitWarmup().Run();
            }
            catch (Exception failure)
            {
                system.Log.Warning(
                    failure, "Akka.Smr could not complete its JIT warm-up. The only consequence is that the first command takes longer.");
            }
        }
    }

    /// <summary>Runs the warm-up and returns the number of members that applied the command.</summary>
    public int Run()
    {
        var options = new RaftOptions();
        var members = new Member[3];
        for (var i = 0; i < members.Length; i++)
            members[i] = new Member(new Identity(new MemberId(i + 1), new StorageId(i + 1)), MemberRole.Voter);
        var initialSnapshot = SnapshotMeta.Founding(_group, Raft.Membership.Configuration.Create(members));
        foreach (var member in members)
        {
            _cores.Add(
                member.Identity, new RaftReplica(member.Identity, _group, member.Kind, RecoveredState.Founded(initialSnapshot), options));
            Process(member.Identity, Input.Started(), TimeSpan.Zero);
        }

        var (first, later) = (members[0].Identity, options.ElectionTimeoutMax);
        Process(first, Input.TimerFired(), later);
        var request = RequestCodec.ReadCommands(
            RequestCodec.Write(new CommandBatch([new Request(1, EntryKind.Command, UserPayload.NullPayload)]))).Requests[0];
        Process(first, Input.Proposed(new[] { new Proposal(request.Id, request.Kind, request.Payload) }), later);
        _chain.Digest();
        return _applied;
    }

    /// <summary>Processes an input and all inputs that result from it.</summary>
    private void Process(Identity to, in Input input, TimeSpan now)
    {
        _inputs.Enqueue((to, input));
        while (_inputs.TryDequeue(out var next))
        {
            foreach (ref readonly var effect in _cores[next.To].Step(next.Input, new Instant(now)))
            {
                if (effect.Kind == EffectKind.Send)
                    _inputs.Enqueue((effect.Envelope.To, Input.Received(EnvelopeCodec.Read(EnvelopeCodec.Write(effect.Envelope)))));
                else if (effect.Kind == EffectKind.Persist)
                    _inputs.Enqueue((next.To, Persist(next.To, effect.Record)));
                else if (effect.Kind == EffectKind.Apply)
                    _inputs.Enqueue((next.To, Apply(effect.Entries.Span)));
            }
        }
    }

    private Input Persist(Identity self, StorageRecord record)
    {
        var bytes = JournalRecord.ToStore(new StoredRecord(_group, self, 1, 0, record.HardState ?? default, record));
        return Input.Persisted(((JournalRecord)StorageEnvelope.Read(bytes)).Read().Record.Number);
    }

    private Input Apply(ReadOnlySpan<Entry> entries)
    {
        foreach (var entry in entries)
        {
            _chain.Append(entry, ReplyKind.Done, UserPayload.NullPayload);
            _applied += entry.Kind == EntryKind.Command ? 1 : 0;
        }

        return Input.Applied(entries[^1].Index);
    }
}

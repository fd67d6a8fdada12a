using System.Buffers.Binary;
using Akka.Event;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>Answers the requests that only read the state: queries and digests.</summary>
internal sealed class QueryRunner(MachineContext context)
{
    private readonly EntryRunner _entries = context.Entries;
    private readonly RequestHold _hold = RequestHold.Of(context.Actor.System, context.Settings);

    public void Run(RunQueries request)
    {
        var outcomes = new Outcome[request.Queries.Length];
        _entries.MayHaveOutdatedAccess = request.MayHaveOutdatedAccess;
        for (var i = 0; i < outcomes.Length; i++)
            outcomes[i] = Answer(request.Queries.Span[i]);
        _entries.MayHaveOutdatedAccess = false;
        context.Report(new QueriesRun(request.Queries, outcomes));
    }

    public void Answer(ComputeDigest request)
    {
        var chain = Convert.ToHexStringLower(_entries.Chain.Digest());
        request.ReplyTo.Tell(
            new DigestAnswer(new StateDigest(_entries.Position.At.Index.Value, chain, DigestOfState(), DigestOfSessions())), context.Self);
    }

    public void Answer(ReadState request, string? upgradeFailure)
    {
        var (at, due) = (_entries.Position, _entries.ScheduledWork.Describe().Due);
        var hashes = HashState();
        using var rules = PayloadSession.Enter(RulesFor.ComparingReplies());
        var (answers, bytes) = (new List<Outcome>(), 0L);
        foreach (var (caller, payload) in request.Queries.TakeWhile(_ => bytes < ReadState.MaxAnswerBytes))
        {
            answers.Add(context.Versions.Current.Commands.Query(payload, at, caller));
            bytes += answers[^1].Payload.Length;
        }

        context.Report(new Readout(at.At.Index.Value, _entries.Chain.Digest(), due, [.. answers], upgradeFailure) { Hashes = hashes });
    }

    // A group that awaits a backup has no state yet.
    private Outcome Answer(in PendingQuery query) =>
        context.Mode is MachineMode.AwaitingBackup ? new Outcome(ReplyKind.Refused, _entries.Position.At, default)
        : query.Refusal is { } refusal
            ? _entries.LookUpOutcome(query.Payload) ?? CommandRunner.TextOutcome(ReplyKind.Invalid, EntryId.Zero, refusal)
            : _entries.Query(query.Payload, query.Mark, _hold);

    private Dictionary<ulong, ulong>? HashState()
    {
        // The chain covers tables.
        if (context.Versions.CurrentOrNull is not { Definition.Rows: null } machine)
            return null;
        var json = UserJson.Of(context.Actor.System.Serialization).MemberModel;
        try
        {
            if (machine.Definition.Digest is not { } write)
                return context.Settings.LossyState == LossyStateHandling.Warn ? null : MemberSums.Of(machine.Declared, json);
            using var writer = new HashingWriter();
            write(writer);
            return new() { [0] = BinaryPrimitives.ReadUInt64LittleEndian(writer.Digest()) };
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            context.Log.Error(thrown, "The state of group {0} is not compared: its Snapshot or Digest has failed", context.Settings.Name);
            return null;
        }
    }

    private string DigestOfSessions()
    {
        using var writer = new HashingWriter();

        // A decision carries the leader's bytes.
        var isSorted = _entries.Level.Has(Feature.UnorderedResults) && !_entries.ReplicatesDecisions;
        _entries.Sessions.SaveConverted(
            writer, one => isSorted ? RecordedOutcome.Untyped(Sorted(one), _entries.Level.Value) : RecordedOutcome.Compared(one));
        return Convert.ToHexStringLower(writer.Digest());
    }

    private ReadOnlyMemory<byte> Sorted(ReadOnlyMemory<byte> recorded)
    {
        using var rules = PayloadSession.Enter(RulesFor.ComparingReplies());
        return RecordedOutcome.Sorted(recorded, context.Actor.System.Serialization);
    }

    private string? DigestOfState()
    {
        if (context.Versions.CurrentOrNull?.Definition.Digest is not { } write)
            return null;
        try
        {
            using var writer = new HashingWriter();
            write(writer);
            return Convert.ToHexStringLower(writer.Digest());
        }
        catch (Exception thrown)
        {
            // Writing the digest only reads the state, so the state is intact. The chain still serves as a digest.
            context.Log.Error(thrown, "The state machine of group {0} could not write its state for a digest", context.Settings.Name);
            return null;
        }
    }
}

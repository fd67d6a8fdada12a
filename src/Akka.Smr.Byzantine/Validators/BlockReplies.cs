using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Replicas.Standby;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Byzantine.Validators;

/// <summary>Matches the outcomes of an applied block with its requests.</summary>
internal static class BlockReplies
{
    public static Wire.Reply ToAmendment(SignedRequest request) =>
        To(request, new Outcome(ReplyKind.Done, default, UserPayload.NullPayload));

    public static IEnumerable<(Hash Id, Wire.Reply Reply)> Of(Block block, OrderedApplied applied, PayloadCheck check)
    {
        var index = applied.State.Index - block.EntryCount + block.Content.Timers;
        foreach (var (request, _) in block.Of(Wire.RequestKind.Command))
        {
            // After a restart, a snapshot or the tables may already cover the entry.
            if (applied.Outcomes.TryGetValue(++index, out var outcome) && outcome.Kind != ReplyKind.Refused)
                yield return (request.Id, To(request, Explained(request, outcome)));
        }

        foreach (var ((request, _), answer) in block.Of(Wire.RequestKind.Query).Zip(applied.State.Answers))
            yield return (request.Id, To(request, Explained(request, answer)));

        // The state machine got only a placeholder for a refused payload.
        Outcome Explained(SignedRequest request, Outcome outcome) => outcome.Kind != ReplyKind.Invalid ? outcome
            : CommandRunner.TextOutcome(
                outcome.Kind, outcome.At,
                check.RefusalOf(request.Content.Body, request.Kind == Wire.RequestKind.Query) ?? "Not all validators can read it.");
    }

    private static Wire.Reply To(SignedRequest request, Outcome outcome)
    {
        if (outcome.Payload.Length > Limits.ReplyBytes)
            outcome = new Outcome(ReplyKind.ReplyTooLarge, outcome.At, default);
        return new Wire.Reply
        {
            Request = request.Id.ToWire(),
            Kind = (uint)outcome.Kind,
            Index = outcome.At.Index.Value,
            Payload = WireCodec.Wrap(outcome.Payload),
        };
    }
}

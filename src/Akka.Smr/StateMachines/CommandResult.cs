using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Serializers;

namespace Akka.Smr.StateMachines;

/// <summary>
/// The bytes of a successful command's result, kept until a receipt confirms them. The bytes of some types depend on whether a node has
/// <see cref="RemotingSerializers"/>, so a result whose hash differs from the receipt may still be the same result.
/// </summary>
/// <param name="Serialization">This node's serializers.</param>
/// <param name="Entry">The command's entry.</param>
/// <param name="Reply">The reply, in the format that is hashed.</param>
/// <param name="Changes">The command's timers, effects and events.</param>
internal readonly record struct CommandResult(
    Akka.Serialization.Serialization Serialization, Entry Entry, ReadOnlyMemory<byte> Reply, ChangeRecord Changes)
{
    /// <summary>The feature level under which the command has run.</summary>
    public required int Level { get; init; }

    /// <summary>The enums that these bytes have unset; empty unless the entry is strict.</summary>
    public required UnsetEnum[] UnsetEnums { get; init; }

    /// <summary>Returns the hashes that this result has on each kind of node.</summary>
    /// <param name="command">The serialized command, which determines the format of its result.</param>
    public IEnumerable<uint> PossibleHashes(ReadOnlyMemory<byte> command)
    {
        var isChecked = Entry.Kind.IsChecked;
        foreach (var variant in RemotingSerializers.VariantsOf(Serialization))
        {
            var reply = Convert(variant, Reply, PayloadUse.Reply, RulesFor.ReplyFormatOf(command, Entry.Kind));
            if (isChecked && UserPayload.IsAkkaJson(reply.Span))
                reply = Convert(variant, Reply, PayloadUse.Reply, PayloadFormatVersion.Third);

            var (chain, result, format) = (new DigestChain(), this, RulesFor.OutputFormatOf(command, Entry.Kind));
            chain.Append(Entry, ReplyKind.Done, UntypedForm.Of(ComparisonForm.Of(reply), Level).Span);
            var changes = Changes.With(payload => ComparisonForm.Of(result.Convert(variant, payload, PayloadUse.Request, format)));
            if (changes.Length > 0)
                chain.AppendScheduledWork(Entry, changes);
            yield return chain.TakeResultHash();
        }
    }

    /// <summary>Returns a payload as a node of the variant would have written it.</summary>
    private ReadOnlyMemory<byte> Convert(
        RemotingSerializers variant, ReadOnlyMemory<byte> payload, PayloadUse use, PayloadFormatVersion format)
    {
        try
        {
            // An object may not survive a round trip unchanged, so a payload that the variant does not affect keeps its bytes.
            var value = UserPayload.Decode(Serialization, payload);
            var converted = UserPayload.Encode(Serialization, value, RulesFor.Recomputed(use, format, Level, variant));
            var own = UserPayload.Encode(Serialization, value, RulesFor.Recomputed(use, format, Level, variant: null));
            return converted.AsSpan().SequenceEqual(own) ? payload : converted;
        }
        catch (Exception unreadable) when (!NonDeterministicFailure.InHandler(unreadable))
        {
            return payload;
        }
    }
}

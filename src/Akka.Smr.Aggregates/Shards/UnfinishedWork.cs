using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Finds the decisions that would drop an effect or its result. A rule returns the reason to set it aside, or null.</summary>
internal static class UnfinishedWork
{
    public const string HasEnded =
        "The aggregate has ended before it got this result. Compensate for the effect, and discard the result. Mark the type of a result "
        + "that needs no handling [MayBeDropped].";

    /// <summary>Returns true if a command brings an effect's result or failure, and the record is not that of the effect's owner.</summary>
    public static bool IsForEnded(object command, AggregateRecord? record) => command switch
    {
        AggregateEffectResult result => record?.Metadata.CreatedAtIndex != result.CreatedAtIndex,
        EffectGivenUp { Message: AggregateEffect effect } => record?.Metadata.CreatedAtIndex != effect.CreatedAtIndex,
        AggregateTimer retry => WorkKeys.IsOfResult(retry.Key) && record?.Metadata.Timers?.Contains(retry.Key) != true,
        _ => false,
    };

    /// <summary>Judges a command for which <see cref="IsForEnded"/> is true.</summary>
    public static string? AfterEnd(object command)
    {
        var message = ShardDecider.MessageOf(command);
        if (message is EffectGivenUp givenUp)
            return $"It was given up, and its aggregate has ended. The last attempt: {givenUp.Reason}";
        var type = ((message as CommandAnswered)?.Command ?? message).GetType();
        if (type.IsDefined(typeof(MayBeDroppedAttribute), inherit: true))
            return null;
        if (message is CommandAnswered { Refusal: { } refusal } answer)
            return $"The caller has ended, and \"{answer.Id}\" in the region \"{answer.Region}\" has refused {type.Name}: {refusal}";
        return command is AggregateEffectResult { CreatedAtIndex: 0 } ? null : HasEnded;
    }

    /// <summary>Judges a command whose handler has not refused it.</summary>
    public static string? AfterHandler(object command, IDecision decision, RecordingTurn turn)
    {
        var changesNothing = decision.Events.Count == 0 && turn is { Timers: null, Effects: null, Tells: null };
        var isOfEffect = command is AggregateTimer timer ? WorkKeys.IsOfResult(timer.Key) : command is not AggregateCommand;
        return changesNothing && isOfEffect && ShardDecider.MessageOf(command) is EffectGivenUp givenUp
            ? $"The handler of EffectGivenUp has neither changed anything nor refused. The last attempt: {givenUp.Reason}"
            : null;
    }
}

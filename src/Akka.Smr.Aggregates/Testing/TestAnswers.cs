using Akka.Actor;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>Interprets the arguments of <see cref="AggregateTest.Answer(object, object)"/>.</summary>
internal static class TestAnswers
{
    /// <summary>Finds a pending effect. Each look at it gives a new copy, which its type may not regard as equal.</summary>
    public static int PositionOf(object effect, IReadOnlyList<object> pending, Func<object, byte[]> encode)
    {
        var bytes = encode(effect);
        for (var i = 0; i < pending.Count; i++)
        {
            if (pending[i].Equals(effect) || encode(pending[i]).AsSpan().SequenceEqual(bytes))
                return i;
        }

        throw new InvalidOperationException($"The effect {effect} is not pending. The pending effects are [{string.Join(", ", pending)}].");
    }

    /// <summary>Returns what the effect's handler would reply: a command, or a <see cref="Status.Failure"/>.</summary>
    public static object ResultOf(object effect, object? answer)
    {
        if (effect is not AggregateCall call)
            return answer ?? EffectCompleted.Instance;
        var answered = new CommandAnswered(call.Region, call.Id, call.Command);
        return answer switch
        {
            Status.Failure or CommandAnswered => answer,
            EffectGivenUp => throw new ArgumentException(
                "A call of Effects.Execute is never given up. Answer with a Status.Failure, or call Refuse.", nameof(answer)),
            AggregateOutcome { Refusal: null } done => answered with { Value = done.Reply },
            AggregateOutcome { Failure: SmrFailure.Refused } refused =>
                answered with { Refusal = refused.Refusal, RefusalValue = refused.RefusalValue },
            AggregateOutcome failed => new Status.Failure(new InvalidOperationException(failed.Refusal)),
            _ => answered with { Value = answer },
        };
    }
}

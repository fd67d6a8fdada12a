using System.Collections.Concurrent;
using Akka.Actor;

namespace Akka.Smr.Clients;

/// <summary>
/// An actor, or an Ask, that waits: it gets the reply itself, or <see cref="Status.Failure"/> with a typed exception, so that an
/// <c>Ask&lt;T&gt;</c> throws what happened and never an ArgumentException about a wrong type.
/// </summary>
internal sealed class ActorRequestCompletion(IActorRef receiver, IActorRef self) : RequestCompletion
{
    // By the type of the ref that an Ask makes, which holds the type that it asked for. A program has only so many.
    private static readonly ConcurrentDictionary<Type, Type?> Asked = new();

    public override Type? Expected { get; } = Asked.GetOrAdd(receiver.GetType(), static type => ExpectedBy(type));

    public override void Answer(in SmrResult<object?> result)
    {
        var typed = Expected is { } expected && expected != typeof(Done) ? Results.OfType(result, expected) : result;
        if (!typed.IsDone)
            receiver.Tell(new Status.Failure(Failure(typed)), self);
        else if (typed.Value is null && Expected is { } type && type != typeof(Done))
            TellNull();
        else
            receiver.Tell(typed.Value ?? Done.Instance, self); // An actor can't be told a null: it learns that it is done.
    }

    /// <summary>Only an Ask takes a null, and only while it waits: afterwards it throws, and nobody is there to be told.</summary>
    private void TellNull()
    {
        try
        {
            receiver.Tell(null!, self);
        }
        catch (InvalidMessageException)
        {
            // The caller's own time-out was shorter.
        }
    }

    private static Type? ExpectedBy(Type? receiver)
    {
        while (receiver is not null && !(receiver.IsGenericType && receiver.GetGenericTypeDefinition() == typeof(FutureActorRef<>)))
            receiver = receiver.BaseType;
        return receiver?.GetGenericArguments()[0];
    }

    private static Exception Failure(in SmrResult<object?> result)
    {
        var detail = result.Detail ?? "";
        return result.Outcome switch
        {
            SmrOutcome.Rejected => new SmrRejectedException(result.Rejection, detail, result.Leader, result.RetryAfter),
            SmrOutcome.Failed => new SmrCommandFailedException(detail, result.Index),
            _ => new SmrUnknownOutcomeException(result.Unknown, detail),
        };
    }
}

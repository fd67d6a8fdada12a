using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Retries;

namespace Akka.Smr.Clients;

/// <summary>
/// Completes a request for an actor or an Ask. It sends the reply itself, or <see cref="Status.Failure"/> with a typed exception, so that
/// <c>Ask&lt;T&gt;</c> throws the real failure and never an ArgumentException about a wrong type.
/// </summary>
internal sealed class ActorRequestCompletion(IActorRef receiver, IActorRef self, ExtendedActorSystem system) : RequestCompletion
{
    // Maps the type of an Ask's temporary ref to the reply type that it expects. A program has a bounded number of such types.
    private static readonly ConcurrentDictionary<Type, Type?> ExpectedTypes = new();

    public override Type? Expected { get; } = ExpectedTypes.GetOrAdd(receiver.GetType(), static type => ExpectedBy(type));

    public override void Answer(in SmrResult<object?> result)
    {
        var typed = Expected is { } expected && expected != typeof(Done) ? Results.OfType(result, expected) : result;
        if (!typed.IsDone)
            RemoteFailures.Send(system, receiver, typed.ToException(), self);
        else if (typed.Value is null && Expected is { } type && type != typeof(Done))
            TellNull();
        else
            receiver.Tell(typed.Value ?? Done.Instance, self); // Null cannot be sent to an actor, so it gets Done.
    }

    /// <summary>
    /// Sends null, which only a pending Ask accepts. After the Ask has ended this throws, and there is no caller left to notify.
    /// </summary>
    private void TellNull()
    {
        try
        {
            receiver.Tell(null!, self);
        }
        catch (InvalidMessageException)
        {
            // The caller's own timeout expired first.
        }
    }

    private static Type? ExpectedBy(Type? receiver)
    {
        while (receiver is not null && !(receiver.IsGenericType && receiver.GetGenericTypeDefinition() == typeof(FutureActorRef<>)))
            receiver = receiver.BaseType;
        return receiver?.GetGenericArguments()[0];
    }
}

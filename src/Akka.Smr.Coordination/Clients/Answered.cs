using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Clients;

/// <summary>What an actor is told when something that it has asked of the store has an outcome.</summary>
/// <param name="Question">What the actor has given with it, to know it again.</param>
/// <param name="Result">The outcome.</param>
internal sealed record Answered(object Question, SmrResult<object?> Result) : ILocalMessage;

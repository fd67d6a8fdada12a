using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Clients;

/// <summary>The message that an actor receives when its request to the store has an outcome.</summary>
/// <param name="Correlation">The correlation object that the actor passed with the request.</param>
/// <param name="Result">The outcome.</param>
internal sealed record StoreRequestCompleted(object Correlation, SmrResult<object?> Result) : ILocalMessage;

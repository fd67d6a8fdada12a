using Akka.Actor;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>Asks a region's actor to send a transaction's message to the shard of a slice. It may overtake buffered requests.</summary>
/// <param name="Slice">The slice.</param>
/// <param name="Message">The message for the shard's proxy.</param>
/// <param name="Completion">Receives the result.</param>
internal sealed record RouteUnordered(int Slice, object Message, RequestCompletion Completion) : INoSerializationVerificationNeeded;

using Akka.Actor;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions.Calls;

/// <summary>Asks a region's actor to send a typed call to the shard of a slice, in order with the node's other requests.</summary>
/// <param name="Slice">The slice.</param>
/// <param name="Message">The message for the shard's proxy.</param>
/// <param name="Completion">Receives the result.</param>
internal sealed record RouteCall(int Slice, object Message, RequestCompletion Completion) : INoSerializationVerificationNeeded;

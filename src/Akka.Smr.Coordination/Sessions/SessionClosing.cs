using Akka.Smr.Coordination.Clients;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Sessions;

/// <summary>To the keeper: a session's holder has done with it.</summary>
/// <param name="Session">The session, which has ended for its holder.</param>
/// <param name="Closed">Who waits until the group knows, or takes it for dead; null for nobody.</param>
internal sealed record SessionClosing(Session Session, Promise<bool>? Closed) : ILocalMessage;

using Akka.Smr.Coordination.Clients;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Sessions;

/// <summary>Asks the session manager to close a session.</summary>
/// <param name="Session">The session, which has already ended locally.</param>
/// <param name="Closed">Completed when the group confirms or the manager stops retrying; null if no caller waits.</param>
internal sealed record SessionClosing(Session Session, Promise<bool>? Closed) : ILocalMessage;

using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Sessions;

/// <summary>Asks the session manager to close all sessions during the node's shutdown. It replies when the group has confirmed.</summary>
internal sealed record CloseAllSessions : ILocalMessage
{
    public static readonly CloseAllSessions Instance = new();
}

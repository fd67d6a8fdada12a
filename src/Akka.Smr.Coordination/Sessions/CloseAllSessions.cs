using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Sessions;

/// <summary>To the keeper, from the node's shutdown: nobody needs its sessions any more. It answers when the group knows.</summary>
internal sealed record CloseAllSessions : ILocalMessage
{
    public static readonly CloseAllSessions Instance = new();
}

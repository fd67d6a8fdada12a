namespace Akka.Smr.Topics.Protos;

/// <summary>
/// Fences the late requests of a Kafka client. A node that was paused or cut off forwards requests that the client has long repeated at
/// another listener. Kafka refuses them because a deposed broker cannot write, but here any node can.
/// </summary>
internal sealed partial class UsedListener
{
    /// <summary>Returns false if the client has turned to another listener since a request's connection began.</summary>
    public bool Allows(Origin origin) => origin.Listener == Id || origin.ConnectedAfter >= Since;

    /// <summary>Notes the listener of the command at a log index, if <see cref="Allows"/> is true.</summary>
    public bool TryUse(Origin origin, long index)
    {
        if (!Allows(origin))
            return false;

        // A client that returns on a new connection may have tried another listener meanwhile.
        (Id, Since) = (origin.Listener, origin.Listener == Id ? Math.Max(Since, origin.ConnectedAfter) : index);
        return true;
    }
}

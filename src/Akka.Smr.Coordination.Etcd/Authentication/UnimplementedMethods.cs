namespace Akka.Smr.Coordination.Etcd.Authentication;

/// <summary>Suggests alternatives to the etcd methods that are not implemented.</summary>
internal static class UnimplementedMethods
{
    /// <summary>Returns the advice for a method, as a sentence.</summary>
    /// <param name="method">The gRPC method name, <c>/service/method</c>.</param>
    public static string Advice(string method) => method[(method.LastIndexOf('/') + 1)..] switch
    {
        "MemberAdd" or "MemberRemove" or "MemberUpdate" or "MemberPromote" =>
            "change the group's members with SmrClient or on the dashboard.",
        "MoveLeader" => "transfer leadership with SmrClient.TransferLeadership or on the dashboard.",
        "Snapshot" => "SmrClient.Backup writes a backup of the group.",
        "Hash" or "HashKV" => "SmrClient.Digest returns a hash of the state that is equal on all replicas.",
        "Defragment" => "there is nothing to defragment, because the log is truncated automatically.",
        "Alarm" => "there are no alarms; the group's status reports faults.",
        "Downgrade" => "members may run different versions, and negotiate the active version automatically.",
        _ => "users are defined in the configuration, akka.smr.coordination.etcd.users, and there are no roles.",
    };
}

namespace Akka.Smr.Coordination.Etcd.Authentication;

/// <summary>What to do instead, for methods of etcd that are not served.</summary>
internal static class UnimplementedMethods
{
    /// <summary>A sentence.</summary>
    /// <param name="method">As gRPC names it, <c>/service/method</c>.</param>
    public static string Advice(string method) => method[(method.LastIndexOf('/') + 1)..] switch
    {
        "MemberAdd" or "MemberRemove" or "MemberUpdate" or "MemberPromote" => "the group's members are changed by SmrClient, or on the operator's page.",
        "MoveLeader" => "leadership is handed over by SmrClient.TransferLeadership, or on the operator's page.",
        "Snapshot" => "SmrClient.Backup writes a backup of the group.",
        "Hash" or "HashKV" => "SmrClient.Digest gives what is equal on all replicas.",
        "Defragment" => "there is nothing to defragment, as the log is cut by itself.",
        "Alarm" => "there are no alarms; the group's status says what is wrong.",
        "Downgrade" => "members may run different versions, and agree by themselves.",
        _ => "users stand in the configuration, akka.smr.coordination.etcd.users, and there are no roles.",
    };
}

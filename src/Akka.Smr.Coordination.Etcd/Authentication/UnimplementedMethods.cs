namespace Akka.Smr.Coordination.Etcd.Authentication;

/// <summary>Suggests alternatives to the etcd methods that are not implemented.</summary>
internal static class UnimplementedMethods
{
    /// <summary>Returns the advice for a method, as a sentence.</summary>
    /// <param name="method">The gRPC method name, <c>/service/method</c>.</param>
    public static string Advice(string method) => method[(method.LastIndexOf('/') + 1)..] switch
    {
        "MemberAdd" => "use smr members add.",
        "MemberRemove" => "use smr members remove.",
        "MemberPromote" => "use smr members promote.",
        "MemberUpdate" => "restart the member at its new address, or use smr members replace --address if it has lost its data.",
        "Alarm" => "an alarm cannot be raised by hand. smr status shows the disks, memory and faults of the members.",
        "Downgrade" => "hold the feature level before an upgrade to allow a rollback. smr status shows the level.",
        _ => "smr --help lists the commands that administer the server.",
    };
}

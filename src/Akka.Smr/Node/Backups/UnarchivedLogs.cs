using Akka.Actor;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Node.Backups;

/// <summary>
/// Finds out whether a stopping node has entries that would end with its folder. An acknowledged command is in the logs of a majority. So
/// if every node with such entries keeps running, the majority that can archive the command does too.
/// </summary>
internal sealed class UnarchivedLogs(ActorSystem system, ArchiveSubject subject, string directory)
{
    /// <summary>True if this node is a member of an archived group.</summary>
    public bool MayExist => Members.Any();

    private IEnumerable<KeyValuePair<string, LocalReplica>> Members =>
        LocalReplicas.Of(system).Members.Where(member => subject.Includes(member.Value.Part));

    /// <summary>Returns true if any node's final segment has all entries of this node's members. It blocks, and needs no leader.</summary>
    public bool AreArchived() => Members.GroupBy(static member => member.Value.Part).All(part =>
        NewestState.Find(directory, part.Key) is { IsFinal: true } newest
        && newest.Manifest.Groups.Join(part, static cut => cut.Name, static member => member.Key, IsArchived).All(static isIt => isIt));

    private static bool IsArchived(ManifestGroup cut, KeyValuePair<string, LocalReplica> member) =>
        member.Value.LastLogIndex() <= cut.ReadEnd().Last.Index.Value;
}

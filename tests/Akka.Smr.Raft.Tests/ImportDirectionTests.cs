using Xunit;

namespace Akka.Smr.Raft.Tests;

/// <summary>
/// Checks that dependencies inside the core point one way: from the roles down to the log. The only session type that they use is the
/// limits that a configuration carries.
/// </summary>
public class ImportDirectionTests
{
    private const string Root = "Akka.Smr.Raft";

    private static readonly Dictionary<string, string[]> Allowed = new(StringComparer.Ordinal)
    {
        ["Roles"] = ["Election", "Leadership", "Snapshots", "Storage", "Membership", "Messages", "Log", ""],
        ["Election"] = ["Membership", "Messages", "Storage", "Log", ""],
        ["Leadership"] = ["Snapshots", "Storage", "Membership", "Messages", "Log", ""],
        ["Snapshots"] = ["Storage", "Membership", "Log", ""],
        ["Storage"] = ["Snapshots", "Membership", "Log"],
        ["Messages"] = ["Snapshots", "Membership", "Log"],
        ["Membership"] = ["Sessions", "Log"],
        ["Sessions"] = ["Log"],
        ["Log"] = [],
    };

    // Top-level types that every folder may use.
    private static readonly Type[] SharedTypes = [typeof(IStateWriter), typeof(Instant), typeof(RaftOptions)];

    public static TheoryData<string> Folders => [.. Allowed.Keys];

    [Theory]
    [MemberData(nameof(Folders))]
    public void Folder_references_only_lower_layers(string folder)
    {
        var wrong = typeof(RaftReplica).Assembly.GetTypes()
            .Where(type => FolderOf(type) == folder)
            .SelectMany(type => ReferencedTypes.Of(type).Select(used => (type, used)))
            .Where(pair =>
                FolderOf(pair.used) is { } other && other != folder && !Allowed[folder].Contains(other) && !SharedTypes.Contains(pair.used))
            .Select(pair => $"{pair.type.Name} uses {pair.used.FullName}");
        Assert.Empty(wrong);
    }

    [Fact]
    public void Every_folder_is_assigned_to_a_layer()
    {
        var folders = typeof(RaftReplica).Assembly.GetTypes().Select(FolderOf).OfType<string>().Where(folder => folder.Length > 0)
            .Distinct();
        Assert.Empty(folders.Except(Allowed.Keys));
    }

    /// <summary>Returns the first folder below the core's root, "" for the root itself, or null for a type outside the core.</summary>
    private static string? FolderOf(Type type) => type.Namespace switch
    {
        Root => "",
        { } space when space.StartsWith(Root + ".", StringComparison.Ordinal) => space[(Root.Length + 1)..].Split('.')[0],
        _ => null,
    };
}

namespace Akka.Smr.Replicas;

/// <summary>The name prefixes of an incarnation's children. The incarnation number is appended.</summary>
internal static class ChildNames
{
    public const string Journal = "journal";
    public const string Machine = "machine";
    public const string Store = "snapshots";
    public const string Feed = "feed";
    public const string Tables = "tables";
}

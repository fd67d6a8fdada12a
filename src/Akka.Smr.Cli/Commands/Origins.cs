using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;

namespace Akka.Smr.Cli.Commands;

/// <summary>Shows where the data of a group or region came from, given the response of its route <c>members</c> or <c>shards</c>.</summary>
internal static class Origins
{
    /// <summary>Prints the origin, unless that is an ordinary bootstrap, and the restore settings that have no effect.</summary>
    public static void Print(Printer printer, Target target, JsonNode view)
    {
        if (Describe(target, view) is { } origin)
            printer.Line($"The {target} {origin}.{(IsSuspended(target, view) ? " It waits for smr resume." : "")}");
        foreach (var warning in Warnings(target, view))
            printer.Line($"The {target} on {warning}");
    }

    /// <summary>Returns the id of the backup that was restored, or its start; null if none is known.</summary>
    public static string? BackupOf(Target target, JsonNode view) =>
        target.IsRegion ? view["plan"].Text("restored_from") : CurrentOf(view).Text("restored_from");

    /// <summary>Returns what happened, as in "was restored from the backup 1f0c44ab up to index 7"; null if nothing is known to.</summary>
    public static string? Describe(Target target, JsonNode view)
    {
        var restored = BackupOf(target, view) is { } id ? $"restored from the backup {id}" : null;
        if (target.IsRegion)
        {
            var recovered = view.Items("shards").Where(static shard => CurrentOf(shard).Text("kind") == "recovery")
                .Select(static shard => $"{shard.Text("group")}{UpTo(CurrentOf(shard))}").ToList();
            return recovered.Count == 0
                ? restored is null ? null : $"was {restored}"
                : $"was {(restored is null ? "" : $"{restored}, and later ")}recovered or promoted: {string.Join(", ", recovered)}";
        }

        var origin = CurrentOf(view);
        return origin.Text("kind") switch
        {
            "restore" => $"was {restored ?? "restored from a backup"}{UpTo(origin)}",
            "recovery" => $"was {(restored is null ? "" : $"{restored}, and later ")}recovered or promoted{UpTo(origin)}",
            _ => null,
        };
    }

    /// <summary>Returns each distinct restore setting without effect, after the names of its nodes.</summary>
    public static IEnumerable<string> Warnings(Target target, JsonNode view) =>
        from member in (target.IsRegion ? view.Items("shards") : [view]).SelectMany(Answering)
        let warning = OriginOf(member).Text("restore_warning")
        where warning is not null
        group member.Text("name") by warning into same
        select $"{string.Join(", ", same.Distinct())}: {same.Key}";

    private static bool IsSuspended(Target target, JsonNode view) => view["site"].Text("detail") is null
        && (target.IsRegion ? view["plan"].Is("suspended") : Answering(view).Any(static member => OriginOf(member).Is("suspended")));

    private static string UpTo(JsonNode? origin) => origin.Number("index") is { } index ? $" up to index {index}" : "";

    private static IEnumerable<JsonNode> Answering(JsonNode group) => group.Items("members").Where(static member => member.Is("answers"));

    private static JsonNode? OriginOf(JsonNode member) => (member["said"] ?? member)["origin"];

    /// <summary>Prefers the leader's report, because another member may have missed a recovery or still lack the snapshot.</summary>
    private static JsonNode? CurrentOf(JsonNode group) => Answering(group).Where(static member => OriginOf(member) is not null)
        .OrderByDescending(member => member.Text("name") == group.Text("leader")).Select(OriginOf).FirstOrDefault();
}

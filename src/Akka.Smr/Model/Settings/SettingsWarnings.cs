using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Event;

namespace Akka.Smr.Model.Settings;

/// <summary>Finds settings that are valid but probably do not mean what the user intended.</summary>
internal static class SettingsWarnings
{
    private const string Groups = "akka.smr.groups";
    private const string Regions = "akka.smr.regions";

    // A text is parsed before there is a log, so the warnings about it travel in its configuration, under this key.
    private const string OfText = "smr-parser-warnings";

    /// <summary>Adds the warnings about a text to its configuration. They survive a merge with other configurations.</summary>
    public static Config Attach(Config parsed, IEnumerable<string> warnings)
    {
        foreach (var warning in warnings)
        {
            var section = parsed.Root.GetObject().GetOrCreateKey(OfText);
            if (!section.IsObject())
                section.NewValue(new HoconObject());
            var key = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(warning)), 0, 8);
            section.GetObject().GetOrCreateKey(key).NewValue(new HoconLiteral { Value = warning });
        }

        return parsed;
    }

    /// <summary>Returns the warnings that were attached to any part of a configuration.</summary>
    public static IEnumerable<string> Attached(Config config) =>
        config.GetValue(OfText)?.GetObject()?.Items.Values.Select(static warning => warning.GetString()) ?? [];

    /// <summary>Logs the warnings about <c>akka.smr</c> and the sections of its groups.</summary>
    public static void Log(ActorSystem system)
    {
        foreach (var warning in Attached(system.Settings.Config))
            system.Log.Warning("{0}", warning);
        Log(system, "akka.smr", SmrSettings.Reference.GetValue("akka.smr"));
        foreach (var group in Sections(system.Settings.Config, Groups))
            Log(system, $"{Groups}.{Quoted(group)}", SmrSettings.Reference.GetValue("akka.smr.group"));
    }

    /// <summary>Logs a warning for each nonzero duration without a unit in a section.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="path">The section.</param>
    /// <param name="reference">The section's defaults. A key is a duration if its default is one.</param>
    public static void Log(ActorSystem system, string path, HoconValue reference)
    {
        foreach (var warning in DurationsWithoutUnit(system.Settings.Config.GetValue(path), reference, path))
            system.Log.Warning("{0}", warning);
    }

    /// <summary>The configured groups and regions: the path of each section, by the name of the group that starts with it.</summary>
    public static SortedDictionary<string, string> ExpectedGroups(Config config)
    {
        var sections = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var group in Sections(config, Groups))
            sections[group] = $"{Groups}.{Quoted(group)}";

        // Every node that uses a region starts the region's group number 0, as a replica or as a proxy.
        foreach (var region in Sections(config, Regions))
            sections[$"{region}.0"] = $"{Regions}.{Quoted(region)}";
        return sections;
    }

    /// <summary>Returns the names of the regions that have a section.</summary>
    public static IEnumerable<string> ConfiguredRegions(Config config) => Sections(config, Regions);

    /// <summary>The warning about a section whose group or region has not started.</summary>
    public static string NeverStarted(string section, TimeSpan waited) =>
        $"{section} is configured, but nothing with that name has started on this node within {waited.TotalSeconds} s, so these settings " +
        "have no effect. Names are case-sensitive. Correct the name or remove the section, unless the application starts it later.";

    /// <summary>A sentence about a section whose name differs from the given one only in case; null if there is none.</summary>
    public static string? SectionInOtherCase(Config config, string parent, string name) =>
        Sections(config, parent).FirstOrDefault(key => key != name && key.Equals(name, StringComparison.OrdinalIgnoreCase)) is { } found
            ? $"the section {parent}.{Quoted(found)} does not apply to \"{name}\" because names are case-sensitive: " +
              "use the same spelling in both"
            : null;

    private static IEnumerable<string> DurationsWithoutUnit(HoconValue? written, HoconValue reference, string path)
    {
        if (written?.GetObject() is { } section && reference.GetObject() is { } known)
        {
            return section.Items.Where(item => known.Items.ContainsKey(item.Key))
                .SelectMany(item => DurationsWithoutUnit(item.Value, known.Items[item.Key], $"{path}.{item.Key}"));
        }

        var isDuration = path.Split('.')[^1] is "form-cluster-after" or "sleep-after" or "spare-follower-delay"
            || (reference.GetString() is { } usual && ValueText.Duration(usual) is not null && char.IsAsciiLetter(usual[^1]));
        if (!isDuration || written?.GetString() is not { } text || !ValueText.LacksUnit(text))
            return [];
        return [$"{path} = {text} has no unit, so it means {text} ms. Add a unit: ms, s, m, h or d. {SettingsReader.NoBreakSpaceHint}"];
    }

    private static IEnumerable<string> Sections(Config config, string parent) =>
        config.GetValue(parent)?.GetObject()?.Items.Keys.Order(StringComparer.Ordinal) ?? Enumerable.Empty<string>();

    private static string Quoted(string name) => name.Contains('.', StringComparison.Ordinal) ? $"\"{name}\"" : name;
}

using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Smr.Runtime;

namespace Akka.Smr.Model.Settings;

/// <summary>A misspelt key would be a setting that silently keeps its default: so every key under <c>akka.smr</c> must be in the reference.</summary>
internal static class KnownKeys
{
    // Groups are judged one by one, what a dispatcher may have is for Akka to know, and users have names of their own.
    private static readonly string[] OpenSections =
        ["akka.smr.groups", SmrDispatchers.Replicas, SmrDispatchers.StateMachines, "akka.smr.coordination.etcd.users"];

    // Packages that are built upon this one judge their own sections, by the other method.
    private static readonly string[] SectionsOfOthers =
        ["akka.smr.aggregates", "akka.smr.coordination", "akka.smr.coordination.etcd", "akka.smr.region", "akka.smr.regions"];

    /// <summary>Throws <see cref="ConfigurationException"/> for the first key of a section that the reference of its package lacks.</summary>
    /// <param name="whole">The whole configuration.</param>
    /// <param name="reference">That of the package, which has every key of the section.</param>
    /// <param name="path">The section.</param>
    public static void Check(Config whole, Config reference, string path) => Check(whole.GetValue(path), reference.GetValue(path), path);

    /// <summary>Throws <see cref="ConfigurationException"/> for the first key that the reference lacks.</summary>
    public static void Check(Config whole)
    {
        var known = SmrSettings.Reference.GetValue("akka.smr");
        var written = whole.GetValue("akka.smr");
        Check(written, known, "akka.smr");
        if (written.GetChildObject("groups") is not { } groups || !groups.IsObject())
            return;
        foreach (var (name, group) in groups.GetObject().Items)
            Check(group, known.GetChildObject("group"), $"akka.smr.groups.{name}");
    }

    /// <summary>Throws <see cref="ConfigurationException"/> for the first key of a section that another one, with all the keys there are, lacks.</summary>
    /// <param name="written">What the user has written.</param>
    /// <param name="known">The section that has all keys.</param>
    /// <param name="path">Where it was written.</param>
    /// <param name="except">A key that is judged elsewhere.</param>
    public static void Check(HoconValue written, HoconValue known, string path, string? except = null)
    {
        if (!written.IsObject())
            throw new ConfigurationException($"{path} must be a section, as in: {path} {{ }}.");

        var keys = known.GetObject().Items;
        foreach (var (key, value) in written.GetObject().Items)
        {
            if (key == except || SectionsOfOthers.Contains($"{path}.{key}"))
                continue;
            if (!keys.ContainsKey(key) && key.Split()[0] is var word && ValueText.IsUnit(word))
                throw new ConfigurationException($"{path} has the unit \"{word}\" in place of a key. {SettingsReader.NoBreakSpaceHint}");
            if (!keys.TryGetValue(key, out var reference))
                throw new ConfigurationException($"{path}.{key} is no setting. {Advise(key, [.. keys.Keys.Order(StringComparer.Ordinal)])}");
            if (reference.IsObject() && !OpenSections.Contains($"{path}.{key}"))
                Check(value, reference, $"{path}.{key}");
        }
    }

    private static string Advise(string key, string[] known) =>
        known.MinBy(other => Slips(key.ToLowerInvariant(), other)) is { } nearest
        && Slips(key.ToLowerInvariant(), nearest) <= Math.Max(1, key.Length / 3)
            ? $"Did you mean {nearest}?"
            : $"The settings there are: {string.Join(", ", known)}.";

    /// <summary>How many letters must be put in, taken out or replaced to make one word of the other.</summary>
    private static int Slips(string from, string to)
    {
        var row = Enumerable.Range(0, to.Length + 1).ToArray();
        for (var i = 1; i <= from.Length; i++)
        {
            var before = row[0];
            row[0] = i;
            for (var j = 1; j <= to.Length; j++)
                (before, row[j]) = (row[j], Math.Min(Math.Min(row[j], row[j - 1]) + 1, before + (from[i - 1] == to[j - 1] ? 0 : 1)));
        }

        return row[^1];
    }
}

using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.Model.Settings;

/// <summary>
/// Checks that every key under <c>akka.smr</c> exists in the reference configuration. Otherwise a misspelled key would silently leave the
/// default in effect.
/// </summary>
internal static class KnownKeys
{
    /// <summary>The sections that list the users of a listener, with their passwords.</summary>
    public static readonly string[] UserSections = ["akka.smr.coordination.etcd.users", "akka.smr.topics.kafka.users"];

    // Groups are checked individually, dispatcher keys are defined by Akka.NET, and user names are arbitrary.
    private static readonly string[] OpenSections =
    [
        "akka.smr.groups", SmrDispatchers.Replicas, SmrDispatchers.StateMachines, SmrDispatchers.Compute, "akka.smr.dispatchers.tables",
        "akka.smr.site.nodes", .. UserSections,
    ];

    // Dependent packages check their own sections, with the overload that takes a reference configuration.
    public static readonly string[] SectionsOfOtherPackages =
    [
        "akka.smr.ledger", "akka.smr.ledgers", "akka.smr.projections",
        "akka.smr.aggregates", "akka.smr.coordination", "akka.smr.coordination.etcd", "akka.smr.persistence", "akka.smr.region",
        "akka.smr.regions", "akka.smr.topics", "akka.smr.topics.kafka",
    ];

    /// <summary>
    /// Throws <see cref="ConfigurationException"/> for the first key of a section that is not in its package's reference configuration.
    /// </summary>
    /// <param name="whole">The whole configuration.</param>
    /// <param name="reference">The package's reference configuration, which has every key of the section.</param>
    /// <param name="path">The section.</param>
    public static void Check(Config whole, Config reference, string path) => Check(whole.GetValue(path), reference.GetValue(path), path);

    /// <summary>Throws <see cref="ConfigurationException"/> for the first key that is not in the reference configuration.</summary>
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

    /// <summary>
    /// Throws <see cref="ConfigurationException"/> for the first key of <paramref name="written"/> that is not in <paramref name="known"/>.
    /// </summary>
    /// <param name="written">The user's section.</param>
    /// <param name="known">The section that has all keys.</param>
    /// <param name="path">The path of the user's section.</param>
    /// <param name="except">A key that is checked elsewhere.</param>
    public static void Check(HoconValue written, HoconValue known, string path, string? except = null)
    {
        if (!written.IsObject())
            throw new ConfigurationException($"{path} must be a section, as in: {path} {{ }}.");

        var keys = known.GetObject().Items;
        foreach (var (key, value) in written.GetObject().Items)
        {
            if (key == except || SectionsOfOtherPackages.Contains($"{path}.{key}"))
                continue;
            if (key is FeatureLevelHold.Key or "upgrade" && !keys.ContainsKey(key))
                throw new ConfigurationException($"{path}.{key} is not a known setting. To hold the level, set {FeatureLevelHold.Path}.");
            var isUnknownSection = !keys.ContainsKey(key) && value.IsObject() && value.GetObject().Items.Count > 0;
            if (isUnknownSection && (path is "akka.smr.group" or "akka.smr.region") && key.Split().Length == 1
                && value.GetObject().Items.Keys.All(keys.ContainsKey))
            {
                throw new ConfigurationException($"{path}.{key} is not a known setting. The section for one name is {path}s.{key}.");
            }

            // A unit that the parser has cut off usually runs into the next key. It does not name a section by itself.
            if (!keys.ContainsKey(key) && key.Split()[0] is var word && ValueText.IsUnit(word) && !(isUnknownSection && word == key))
                throw new ConfigurationException($"{path} has the unit \"{word}\" in place of a key. {SettingsReader.NoBreakSpaceHint}");
            if (!keys.TryGetValue(key, out var reference))
                throw new ConfigurationException(
                    $"{path}.{key} is not a known setting. {Suggest(key, [.. keys.Keys.Order(StringComparer.Ordinal)])}");
            if (reference.IsObject() && !OpenSections.Contains($"{path}.{key}"))
                Check(value, reference, $"{path}.{key}");
        }
    }

    private static string Suggest(string key, string[] known) =>
        known.MinBy(other => EditDistance(key.ToLowerInvariant(), other)) is { } nearest
        && EditDistance(key.ToLowerInvariant(), nearest) <= Math.Max(1, key.Length / 3)
            ? $"The closest valid key is {nearest}."
            : "Delete it. If an earlier release had this key, \"Before you upgrade\" in the changelog says what replaces it. "
                + $"The valid keys are: {string.Join(", ", known)}.";

    /// <summary>Returns the Levenshtein distance between two words.</summary>
    public static int EditDistance(string from, string to)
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

using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Smr.Runtime;

namespace Akka.Smr.Model.Settings;

/// <summary>
/// Reads the operator's hold on the feature level. Its key is outside <c>akka.smr</c>, where version 1.2.0 refuses unknown keys.
/// </summary>
[ExtensionApi]
internal static class FeatureLevelHold
{
    public const string Section = "akka.smr-upgrade";
    public const string Key = "hold-feature-level";
    public const string Path = $"{Section}.{Key}";

    /// <summary>Returns the level that a node announces: that of its release, unless it holds a lower one.</summary>
    public static int AnnouncedBy(ActorSystem system) => Read(system.Settings.Config) is > 0 and var held ? held : FeatureLevels.Newest;

    /// <summary>Returns the held level, or zero. Throws <see cref="ConfigurationException"/> for an unknown key or level.</summary>
    public static int Read(Config config)
    {
        if (!config.HasPath(Section))
            return 0;
        KnownKeys.Check(config, SmrSettings.Reference, Section);
        var text = ValueText.Trim(new SettingsReader(config.GetConfig(Section), Section).Text(Key));
        if (text.Length == 0 || ValueText.Switch(text) == false)
            return 0;
        var level = Enumerable.Range(1, FeatureLevels.Newest).LastOrDefault(candidate => Names(text, candidate));
        if (level >= FeatureLevels.Previous)
            return level;
        var previous = FeatureLevels.ReleaseOf(FeatureLevels.Previous);
        var remedy = level == 0
            ? $"Write the release to which you may have to roll back, as in \"{previous}\", or off."
            : $"Set it to \"{previous}\" or off. This version then raises every group to at least level {FeatureLevels.Previous}, which "
                + $"rules out a rollback to a release before {previous}. While you need that rollback, run {previous} with this hold.";
        throw new ConfigurationException(
            $"{Path} is \"{text}\", but this version can hold only the levels {FeatureLevels.Show(FeatureLevels.Previous)} and "
            + $"{FeatureLevels.Show(FeatureLevels.Newest)}. {remedy}");
    }

    /// <summary>
    /// Throws <see cref="ConfigurationException"/> for a hold whose section is misspelled. No other check sees such a key, and the rise of
    /// the level cannot be undone.
    /// </summary>
    public static void CheckPlace(Config whole)
    {
        // Other top-level sections are the application's. They may have the configurations of other actor systems.
        var misplaced = whole.Root.GetObject().Items
            .Where(static item => item.Key.StartsWith("akka", StringComparison.OrdinalIgnoreCase)
                || item.Key.StartsWith("smr", StringComparison.OrdinalIgnoreCase))
            .SelectMany(static item => HoldsIn(item.Key, item.Value, depth: 2)).FirstOrDefault(static path => path != Path);
        if (misplaced is not null)
            throw new ConfigurationException($"{misplaced} is not a known setting. To hold the level, set {Path}.");
    }

    private static IEnumerable<string> HoldsIn(string key, HoconValue value, int depth)
    {
        var shown = key.Contains('.', StringComparison.Ordinal) ? $"\"{key}\"" : key;
        if (key.EndsWith(Key, StringComparison.OrdinalIgnoreCase))
            return [shown];
        return depth > 0 && value.GetObject() is { } section
            ? section.Items.SelectMany(item => HoldsIn(item.Key, item.Value, depth - 1)).Select(path => $"{shown}.{path}")
            : [];
    }

    // A patch release has the level of its minor release.
    private static bool Names(string text, int level) => ValueText.Count(text) == level
        || (Version.TryParse(text.TrimStart('v'), out var version) && Version.TryParse(FeatureLevels.ReleaseOf(level), out var release)
            && version.ToString(2) == release.ToString(2));
}

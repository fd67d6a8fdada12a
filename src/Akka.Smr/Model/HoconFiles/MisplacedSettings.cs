using Akka.Configuration;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Model.HoconFiles;

/// <summary>Finds settings whose path lacks or repeats a prefix, so that nothing would read them.</summary>
internal static class MisplacedSettings
{
    private static readonly string[] OwnSections = ["smr", "smr-upgrade"];

    // The sections under akka that Akka.NET's core configuration does not list.
    private static readonly string[] Modules = ["remote", "cluster", "persistence", "coordination", .. OwnSections];

    /// <summary>Throws or warns for the first such setting.</summary>
    /// <param name="text">The scanned text.</param>
    /// <param name="hasOtherReaders">True if an application may read any section itself. It then gets only a warning.</param>
    public static void Check(HoconText text, bool hasOtherReaders)
    {
        foreach (var setting in text.Settings)
        {
            if (setting.Path is ["akka", .. var rest] && rest.AsSpan().IndexOf(["akka", "smr"]) is >= 0 and var depth)
            {
                throw text.Error(
                    setting.Start,
                    $"akka.smr is inside {string.Join('.', setting.Path[..(depth + 1)])}, where it has no effect. Move it out of there.");
            }
        }

        var (akka, smr) = hasOtherReaders ? (OwnSections, Array.Empty<string>()) : KnownSections();
        HashSet<string> used = [];
        foreach (var setting in text.Settings)
        {
            var (written, intended) = setting.Path switch
            {
                ["akka", var key, ..] => ($"akka.{key}", smr.Contains(key) && !akka.Contains(key) ? $"akka.smr.{key}" : null),
                ["Akka" or "AKKA", "smr", ..] => (setting.Path[0], "akka"),
                [var key, ..] when smr.Contains(key) && (key == "coordination" || !akka.Contains(key)) => (key, $"akka.smr.{key}"),
                [var key, ..] when akka.Contains(key) => (key, $"akka.{key}"),
                _ => ("", (string?)null),
            };
            if (intended is null || !used.Add(written) || IsUsed(text, written))
                continue;
            var problem = $"Akka.NET and Akka.Smr do not read the settings under {written}. Write {intended} instead.";
            if (!hasOtherReaders)
                throw text.Error(setting.Start, problem);
            text.Warn(setting.Start, problem);
            return;
        }
    }

    private static (string[] Akka, string[] Smr) KnownSections() =>
        ([.. KeysOf(ConfigurationFactory.Default(), "akka"), .. Modules],
        [.. KeysOf(SmrSettings.Reference, "akka.smr"), .. KnownKeys.SectionsOfOtherPackages.Select(static path => path.Split('.')[2])]);

    private static string[] KeysOf(Config config, string path) => [.. config.GetValue(path).GetObject().Items.Keys];

    // A section may be the source of a substitution, or hold a dispatcher or a plugin that a value names.
    private static bool IsUsed(HoconText text, string section) =>
        text.Settings.SelectMany(static setting => setting.Substitutions)
            .Any(substitution => $"{substitution.Name}.".StartsWith($"{section}.", StringComparison.Ordinal))
        || text.Strings.Exists(value => value.StartsWith($"{section}.", StringComparison.Ordinal)
            && text.ByPath.AtOrBelow(value.Split('.')).Any());
}

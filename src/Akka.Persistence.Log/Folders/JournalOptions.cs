using Akka.Configuration;
using Akka.Smr.Model.Settings;

namespace Akka.Persistence.Log.Folders;

/// <summary>The settings of a folder's journal. <c>reference.conf</c> describes them.</summary>
internal sealed record JournalOptions
{
    /// <summary>The section that holds the keys.</summary>
    public const string Section = "akka.persistence.log";

    private const int MinSegmentBytes = 4 << 10;
    private const int MaxSegmentBytes = 256 << 20;

    public static JournalOptions Default { get; } = new();

    /// <summary>The format of a folder that has no journal yet.</summary>
    public JournalFormat Format { get; init; } = JournalFormat.Segments;

    /// <summary>True to migrate a SQLite journal to segments when it is opened.</summary>
    public bool Migrates { get; init; }

    /// <summary>The size of new segments.</summary>
    public int SegmentBytes { get; init; } = 4 << 20;

    /// <summary>True to check a whole SQLite journal when it is opened.</summary>
    public bool IsChecked { get; init; } = true;

    /// <summary>Reads the keys, any of which may be missing. Throws <see cref="ConfigurationException"/> for an invalid value.</summary>
    public static JournalOptions Of(Config config)
    {
        var options = new JournalOptions
        {
            Format = Read("format", Default.Format, ParseFormat, "segments or sqlite"),
            Migrates = Read("migrate", Default.Migrates, ValueText.Switch, "on or off"),
            SegmentBytes = Read("segment-size", Default.SegmentBytes, ParseSegmentSize, "a size from 4 KiB to 256 MiB"),
            IsChecked = Read("check-at-start", Default.IsChecked, ValueText.Switch, "on or off"),
        };
        return options is { Migrates: true, Format: JournalFormat.Sqlite }
            ? throw new ConfigurationException(
                $"{Section}.migrate = on converts a journal to segments, but {Section}.format is sqlite. Remove one of the two settings.")
            : options;

        T Read<T>(string key, T fallback, Func<string, T?> parse, string expected)
            where T : struct
        {
            if (!config.HasPath($"{Section}.{key}"))
                return fallback;
            var text = config.GetString($"{Section}.{key}") ?? "";
            return parse(text) ?? throw new ConfigurationException($"{Section}.{key} = \"{text}\" must be {expected}.");
        }
    }

    private static JournalFormat? ParseFormat(string text) => ValueText.Trim(text).ToLowerInvariant() switch
    {
        "segments" => JournalFormat.Segments,
        "sqlite" => JournalFormat.Sqlite,
        _ => null,
    };

    private static int? ParseSegmentSize(string text) =>
        ValueText.Bytes(text) is >= MinSegmentBytes and <= MaxSegmentBytes and var bytes ? (int)bytes : null;
}

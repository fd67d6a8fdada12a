using System.Globalization;
using System.Text.RegularExpressions;
using Akka.Shared;

namespace Akka.Smr.Model.Settings;

/// <summary>
/// Parses configuration values. It accepts HOCON's forms and common variants of them, and returns null for any other text.
/// Akka.Persistence.Log compiles this file too, so it uses only the base class library.
/// </summary>
internal static partial class ValueText
{
    /// <summary>A duration such as "250 ms", "1.5 Hours" or "00:00:30". A number without a unit is in milliseconds, as in HOCON.</summary>
    public static TimeSpan? Duration(string text)
    {
        if (text.Count(static c => c == ':') == 2)
            return TimeSpan.TryParseExact(Trim(text), "c", CultureInfo.InvariantCulture, out var time) && time.Ticks >= 0 ? time : null;
        return Split(text) is var (number, unit) && number >= 0 && Multiply(number, TicksOf(unit)) is { } ticks ? new(ticks) : null;
    }

    /// <summary>A size such as "65536", "500KB" or "1.5 GiB". KB, MB and GB are powers of 1000; K, Ki and KiB are powers of 1024.</summary>
    public static long? Bytes(string text) => Split(text) is var (number, unit) ? Multiply(number, BytesOf(unit)) : null;

    /// <summary>A whole number.</summary>
    public static long? Count(string text) =>
        long.TryParse(Trim(text), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var count) ? count : null;

    /// <summary>On, off, true, false, yes or no, in any case.</summary>
    public static bool? Switch(string text) => Trim(text).ToLowerInvariant() switch
    {
        "on" or "true" or "yes" => true,
        "off" or "false" or "no" => false,
        _ => null,
    };

    /// <summary>Returns true if the text is a nonzero number without a unit.</summary>
    public static bool LacksUnit(string text) => Split(text) is (not 0, "");

    /// <summary>Returns true if the text is the unit of a duration or a size.</summary>
    public static bool IsUnit(string text) => text.Length > 0 && (TicksOf(text) ?? BytesOf(text)) is not null;

    /// <summary>Replaces a leading "~" of a path with the user's home directory.</summary>
    public static string ExpandHome(string path) =>
        ExpandHome(path, Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify));

    /// <summary>Version 1.0 took "~" as a directory name. A path that exists under that reading may hold data, so it is kept.</summary>
    public static string ExpandHome(string path, string home) =>
        path is "~" or ['~', '/' or '\\', ..] && home.Length > 0 && !Paths.Exists(path)
            ? Path.Join(home, path[1..].TrimStart('/', '\\'))
            : path;

    /// <summary>Removes white space, zero-width spaces and byte order marks from both ends.</summary>
    public static string Trim(string text) => text.Trim().Trim('\uFEFF', '\u200B').Trim();

    private static (decimal Number, string Unit)? Split(string text) =>
        Quantity().Match(Trim(text)) is { Success: true } match
        && decimal.TryParse(match.Groups[1].ValueSpan, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? (number, match.Groups[2].Value)
            : null;

    private static long? Multiply(decimal number, decimal? factor) =>
        factor is { } unit && Math.Abs(number) <= long.MaxValue / unit ? (long)Math.Round(number * unit) : null;

    // "M" is refused because it may mean months.
    private static decimal? TicksOf(string unit) => unit == "M" ? null : unit.ToLowerInvariant() switch
    {
        "ns" or "nano" or "nanos" or "nanosecond" or "nanoseconds" => 0.01m,
        "us" or "micro" or "micros" or "microsecond" or "microseconds" => TimeSpan.TicksPerMicrosecond,
        "" or "ms" or "milli" or "millis" or "millisecond" or "milliseconds" => TimeSpan.TicksPerMillisecond,
        "s" or "sec" or "secs" or "second" or "seconds" => TimeSpan.TicksPerSecond,
        "m" or "min" or "mins" or "minute" or "minutes" => TimeSpan.TicksPerMinute,
        "h" or "hr" or "hrs" or "hour" or "hours" => TimeSpan.TicksPerHour,
        "d" or "day" or "days" => TimeSpan.TicksPerDay,
        "w" or "week" or "weeks" => 7 * TimeSpan.TicksPerDay,
        _ => null,
    };

    private static decimal? BytesOf(string unit) => unit.ToLowerInvariant() switch
    {
        "" or "b" or "byte" or "bytes" => 1m,
        "kb" or "kilobyte" or "kilobytes" => 1e3m,
        "mb" or "megabyte" or "megabytes" => 1e6m,
        "gb" or "gigabyte" or "gigabytes" => 1e9m,
        "tb" or "terabyte" or "terabytes" => 1e12m,
        "pb" or "petabyte" or "petabytes" => 1e15m,
        "eb" or "exabyte" or "exabytes" => 1e18m,
        "k" or "ki" or "kib" or "kibibyte" or "kibibytes" => 1L << 10,
        "m" or "mi" or "mib" or "mebibyte" or "mebibytes" => 1L << 20,
        "g" or "gi" or "gib" or "gibibyte" or "gibibytes" => 1L << 30,
        "t" or "ti" or "tib" or "tebibyte" or "tebibytes" => 1L << 40,
        "p" or "pi" or "pib" or "pebibyte" or "pebibytes" => 1L << 50,
        "e" or "ei" or "eib" or "exbibyte" or "exbibytes" => 1L << 60,
        _ => null,
    };

    [GeneratedRegex(@"^([+-]?(?:[0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?:[eE][+-]?[0-9]{1,3})?)\s*([A-Za-z]*)\z")]
    private static partial Regex Quantity();
}

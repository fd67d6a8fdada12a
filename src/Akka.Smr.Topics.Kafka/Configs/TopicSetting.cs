using System.Globalization;

namespace Akka.Smr.Topics.Kafka.Configs;

/// <summary>One of Kafka's topic settings.</summary>
/// <param name="Name">Its name for a topic.</param>
/// <param name="Default">Its value unless a topic has its own.</param>
/// <param name="Type">Kafka's number for the type of its values.</param>
/// <param name="Accepts">Decides whether a value is valid, and would be honored.</param>
/// <param name="Rule">Describes those values.</param>
internal sealed record TopicSetting(string Name, string Default, byte Type, Predicate<string> Accepts, string Rule)
{
    public const byte Boolean = 1, Text = 2, Int = 3, Long = 5, Double = 6, List = 7;

    /// <summary>The name of the default among a broker's settings.</summary>
    public string BrokerName { get; init; } = $"log.{Name}";

    public static string Format(long number) => number.ToString(CultureInfo.InvariantCulture);

    public static string[] Items(string list) => list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    public static TopicSetting Number(string name, long byDefault, long min, long max = long.MaxValue, string why = "") => new(
        name, Format(byDefault), max > int.MaxValue ? Long : Int,
        value => long.TryParse(value, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max,
        min == max ? $"{Format(min)}{why}" : $"a whole number from {Format(min)} to {Format(max)}{why}");

    /// <summary>The first of the values is the default.</summary>
    public static TopicSetting Choice(string name, byte type, params string[] values) => new(
        name, values[0], type, value => values.Contains(value, type == Boolean ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal),
        string.Join(" or ", values));
}

using System.CommandLine;
using System.Globalization;

namespace Akka.Smr.Cli.Commands;

/// <summary>Creates the arguments and options that several commands share.</summary>
internal static class Parameters
{
    public static Argument<string> Name(string name, string description)
    {
        var argument = new Argument<string>(name) { Description = description };
        argument.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value.Length: 0 }])
                result.AddError($"The argument <{name}> is empty.");
        });
        return argument;
    }

    public static Argument<string> Group() => Name("group", "The group's name.");

    public static Argument<string> Region() => Name("region", "The region's name.");

    public static Argument<string> Target() => Name("name", "The name of a group or region.");

    public static Argument<int> Shard(string name, string description) => new(name) { Description = description };

    public static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    public static Option<string?> Text(string name, string valueName, string description) =>
        new Option<string?>(name) { Description = description, HelpName = valueName }.NotEmpty();

    /// <summary>Rejects an empty value, which usually comes from a script's variable that is not set.</summary>
    public static Option<string?> NotEmpty(this Option<string?> option)
    {
        option.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value.Length: 0 }])
                result.AddError($"The value of {option.Name} is empty.");
        });
        return option;
    }

    public static Option<long?> Count(string name, string valueName, string description) =>
        new Option<long?>(name) { Description = description, HelpName = valueName }.Within(0, long.MaxValue);

    public static Option<long?> Revision() =>
        Count("--revision", "number", "For the coordination group: its lowest next revision. By default, UTC.");

    /// <summary>Restricts a numeric option to an inclusive range.</summary>
    public static Option<T> Within<T>(this Option<T> option, long min, long max)
    {
        option.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var text }]
                && !(long.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max))
                result.AddError(
                    $"{option.Name} must be a whole number from {min}{(max < long.MaxValue ? $" to {max}" : "")}, but was {text}.");
        });
        return option;
    }
}

using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Values.Json;

/// <summary>The end of every error about a value that JSON cannot store.</summary>
internal static class ConverterAdvice
{
    private const string Registration =
        "For a type that you cannot change, write a Newtonsoft.Json.JsonConverter, and list it on all nodes: "
        + "akka.actor.serialization-settings.json.converters = [\"Namespace.Converter, Assembly\"].";

    /// <summary>Says how to register a converter, and what a higher feature level would store without one.</summary>
    public static string Text => PayloadSession.Rules.PrecedesDomainValues
        ? $"{Registration} {Feature.DomainValues.Name} needs feature level {FeatureLevels.Show(Feature.DomainValues.Level)}."
        : Registration;
}

using System.Text.Json.Serialization;

namespace Akka.Smr.Hosting.Dashboard.Api;

/// <summary>The JSON serialization context for the routes in this namespace.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, Converters = [typeof(TextConverter), typeof(NumberConverter)])]
[JsonSerializable(typeof(RegionsView))]
[JsonSerializable(typeof(EventLine))]
internal sealed partial class ApiJson : JsonSerializerContext;

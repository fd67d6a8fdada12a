using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>Reads JSON request bodies and writes JSON responses.</summary>
internal static class Json
{
    private const string NotAnObject = "the body must be a JSON object";

    /// <summary>Creates a response with a body.</summary>
    public static IResult Of<T>(T body, int status = StatusCodes.Status200OK) =>
        Results.Json(body, DashboardJson.Default, statusCode: status);

    /// <summary>Creates the response to an admin request.</summary>
    public static IResult Of(in SmrResult<bool> result) => result.IsDone ? Of(new OperatorDone()) : NotDone(result);

    /// <summary>Creates the error response for a request that was rejected, failed or has an unknown outcome.</summary>
    public static IResult NotDone<T>(in SmrResult<T> result) => result.Outcome switch
    {
        SmrOutcome.Rejected => Failed(StatusOf(result.Rejection), NameOf(result.Rejection), result.Detail, result.Leader),
        SmrOutcome.Failed => Failed(StatusCodes.Status409Conflict, "failed", result.Detail),
        _ => Failed(StatusCodes.Status504GatewayTimeout, "unknown", result.Detail, result.Leader),
    };

    /// <summary>Returns 409 if repeating the request through this node does not help, and otherwise 503.</summary>
    public static int StatusOf(SmrRejection rejection) => rejection is SmrRejection.InvalidChange or SmrRejection.NotPrimary
        ? StatusCodes.Status409Conflict
        : StatusCodes.Status503ServiceUnavailable;

    public static string NameOf(SmrRejection rejection) => JsonNamingPolicy.SnakeCaseLower.ConvertName(rejection.ToString());

    public static IResult Failed(int status, string error, string? detail = null, string? leader = null) =>
        Of(new Failure(error, leader, Remedies.InCommands(detail)), status);

    /// <summary>Reads a request body. Throws <see cref="BadRequestException"/> if it is invalid.</summary>
    public static async Task<T> Read<T>(HttpContext http, JsonTypeInfo<T> type)
    {
        try
        {
            return await JsonSerializer.DeserializeAsync(http.Request.Body, type, http.RequestAborted).ConfigureAwait(false)
                ?? throw new BadRequestException(NotAnObject);
        }
        catch (JsonException error)
        {
            throw new BadRequestException(Describe(error));
        }
        catch (BadHttpRequestException error)
        {
            throw new BadRequestException(error.Message, error.StatusCode);
        }
        catch (OperationCanceledException)
        {
            throw new BadRequestException("timed out while reading the body", StatusCodes.Status408RequestTimeout);
        }
    }

    /// <summary>
    /// Builds an error message from the serializer's path and the converter's expected type. Without a converter message, an object was
    /// expected.
    /// </summary>
    private static string Describe(JsonException error) => error switch
    {
        { InnerException: JsonException syntax } => $"the body is not JSON: {syntax.Message}",
        { Path: null or "$" } => NotAnObject,
        { Path: var path } => $"{path[2..]} {(error is UnexpectedValueException ? error.Message : "must be a JSON object")}",
    };
}

/// <summary>The JSON serialization context for the dashboard's requests and responses.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, Converters = [typeof(TextConverter), typeof(NumberConverter)])]
[JsonSerializable(typeof(TransferRequest))]
[JsonSerializable(typeof(MembersRequest))]
[JsonSerializable(typeof(NamedMember))]
[JsonSerializable(typeof(DiscardCallRequest))]
[JsonSerializable(typeof(DiscardReplicaRequest))]
[JsonSerializable(typeof(WorkCountView))]
[JsonSerializable(typeof(LeaseRequest))]
[JsonSerializable(typeof(CommitQuorumRequest))]
[JsonSerializable(typeof(SessionsRequest))]
[JsonSerializable(typeof(ImportRequest))]
[JsonSerializable(typeof(ImportView))]
[JsonSerializable(typeof(Failure))]
[JsonSerializable(typeof(OperatorDone))]
[JsonSerializable(typeof(TokenView))]
[JsonSerializable(typeof(StatusView))]
[JsonSerializable(typeof(StorageView))]
[JsonSerializable(typeof(DigestView))]
[JsonSerializable(typeof(LogView))]
[JsonSerializable(typeof(GroupsView))]
[JsonSerializable(typeof(GroupView))]
internal sealed partial class DashboardJson : JsonSerializerContext;

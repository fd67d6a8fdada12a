using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>Reads bodies and writes answers.</summary>
internal static class Json
{
    private const string NoObject = "the body must be a JSON object";

    /// <summary>An answer with a body.</summary>
    public static IResult Of<T>(T body, int status = StatusCodes.Status200OK) => Results.Json(body, PageJson.Default, statusCode: status);

    /// <summary>The answer to an operator.</summary>
    public static IResult Of(in SmrResult<bool> result) => result.IsDone ? Of(new OperatorDone()) : NotDone(result);

    /// <summary>Why something was not done, or is not known to be.</summary>
    public static IResult NotDone<T>(in SmrResult<T> result) => result.Outcome switch
    {
        SmrOutcome.Rejected => Failed(
            result.Rejection == SmrRejection.InvalidChange ? StatusCodes.Status409Conflict : StatusCodes.Status503ServiceUnavailable,
            JsonNamingPolicy.SnakeCaseLower.ConvertName(result.Rejection.ToString()),
            result.Detail,
            result.Leader),
        SmrOutcome.Failed => Failed(StatusCodes.Status409Conflict, "failed", result.Detail),
        _ => Failed(StatusCodes.Status504GatewayTimeout, "unknown", result.Detail, result.Leader),
    };

    public static IResult Failed(int status, string error, string? detail = null, string? leader = null) => Of(new Failure(error, leader, detail), status);

    /// <summary>The body of a request. Whatever it can't be is a <see cref="BadRequestException"/>.</summary>
    public static async Task<T> Read<T>(HttpContext http, JsonTypeInfo<T> type)
    {
        try
        {
            return await JsonSerializer.DeserializeAsync(http.Request.Body, type, http.RequestAborted).ConfigureAwait(false)
                ?? throw new BadRequestException(NoObject);
        }
        catch (JsonException mistake)
        {
            throw new BadRequestException(Describe(mistake));
        }
        catch (BadHttpRequestException mistake)
        {
            throw new BadRequestException(mistake.Message, mistake.StatusCode);
        }
        catch (OperationCanceledException)
        {
            throw new BadRequestException("the body did not come in time", StatusCodes.Status408RequestTimeout);
        }
    }

    /// <summary>The serializer knows where something is wrong, and the converters what should be there; where none of them speaks, an object.</summary>
    private static string Describe(JsonException mistake) => mistake switch
    {
        { InnerException: JsonException syntax } => $"the body is not JSON: {syntax.Message}",
        { Path: null or "$" } => NoObject,
        { Path: var path, Message: var message } => $"{path[2..]} {(message.StartsWith(Expected.Opening, StringComparison.Ordinal) ? message : $"{Expected.Opening}a JSON object")}",
    };
}

/// <summary>How requests and answers look in JSON.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, Converters = [typeof(TextConverter), typeof(NumberConverter)])]
[JsonSerializable(typeof(TransferRequest))]
[JsonSerializable(typeof(MembersRequest))]
[JsonSerializable(typeof(NamedMember))]
[JsonSerializable(typeof(LeaseRequest))]
[JsonSerializable(typeof(SessionsRequest))]
[JsonSerializable(typeof(Failure))]
[JsonSerializable(typeof(OperatorDone))]
[JsonSerializable(typeof(TokenView))]
[JsonSerializable(typeof(StatusView))]
[JsonSerializable(typeof(DigestView))]
[JsonSerializable(typeof(LogView))]
[JsonSerializable(typeof(GroupsView))]
[JsonSerializable(typeof(GroupView))]
internal sealed partial class PageJson : JsonSerializerContext;

using System.Text.Json;

namespace KeyValue.Http;

/// <summary>Reads request bodies.</summary>
internal static class Body
{
    /// <summary>Reads a JSON body. Throws <see cref="BadRequestException"/> if the body is invalid or arrives too slowly.</summary>
    public static async Task<JsonDocument> Read(HttpRequest request, CancellationToken deadline)
    {
        try
        {
            return await JsonDocument.ParseAsync(request.Body, cancellationToken: deadline).ConfigureAwait(false);
        }
        catch (JsonException error)
        {
            throw new BadRequestException($"the body is not JSON: {error.Message}");
        }
        catch (BadHttpRequestException error)
        {
            throw new BadRequestException(error.Message, error.StatusCode);
        }
        catch (OperationCanceledException)
        {
            throw new BadRequestException("the body was not received in time", StatusCodes.Status408RequestTimeout);
        }
    }
}

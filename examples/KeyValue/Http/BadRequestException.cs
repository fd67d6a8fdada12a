namespace KeyValue.Http;

/// <summary>Thrown for an invalid request. The request has no effect, and the response has the given status.</summary>
internal sealed class BadRequestException(string message, int status = StatusCodes.Status400BadRequest) : Exception(message)
{
    public int Status => status;
}

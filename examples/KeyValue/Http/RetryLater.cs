using System.Globalization;

namespace KeyValue.Http;

/// <summary>
/// A response with a Retry-After header. The delay is rounded up, because HTTP counts whole seconds and zero would mean immediately.
/// </summary>
internal sealed class RetryLater(IResult response, TimeSpan after) : IResult
{
    public Task ExecuteAsync(HttpContext httpContext)
    {
        httpContext.Response.Headers.RetryAfter = Math.Ceiling(after.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        return response.ExecuteAsync(httpContext);
    }
}

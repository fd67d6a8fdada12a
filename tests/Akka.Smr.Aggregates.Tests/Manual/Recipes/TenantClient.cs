using Akka.Smr.Calls;

namespace Akka.Smr.Aggregates.Tests.Manual.Recipes;

public sealed class TenantClient(AggregateClient region, string tenant)
{
    public static string TenantOf(AggregateEvent e) => Uri.UnescapeDataString(e.AggregateId.Split('/')[0]);

    public Task<AggregateResult<object?>> Execute(string id, object command, AggregateCallOptions? options = null) =>
        region.Execute(IdOf(id), command, options);

    public Task<AggregateResult<T>> Query<T>(string id, object query) => region.Query<T>(IdOf(id), query);

    public async Task EraseAll()
    {
        await foreach (var id in region.Ids(includeEnded: true).Where(id => id.StartsWith(IdOf(""), StringComparison.Ordinal)))
            await region.Erase(id);
    }

    // Without the escape, the tenant "a" could reach "b/c", which is "c" of the tenant "a/b".
    private string IdOf(string id) => $"{Uri.EscapeDataString(tenant)}/{id}";
}

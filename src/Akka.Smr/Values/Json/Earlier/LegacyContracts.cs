using System.Collections.Concurrent;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Names;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Earlier;

/// <summary>Akka.NET's contracts, with former names, enum names and the detection of unknown members.</summary>
/// <param name="akka">The settings of a private instance of Akka.NET's serializer. The contracts of its resolver are modified.</param>
/// <param name="isForRequests">True if the contracts only write requests.</param>
/// <param name="sorts">If true, applies <see cref="CanonicalOrder"/>. Such contracts are for writing only.</param>
internal sealed class LegacyContracts(JsonSerializerSettings akka, bool isForRequests = false, bool sorts = false) : IContractResolver
{
    private readonly IContractResolver _resolver = akka.ContractResolver!;
    private readonly ConcurrentDictionary<Type, Lazy<JsonContract>> _contracts = new();

    public JsonContract ResolveContract(Type type) =>
        _contracts.GetOrAdd(type, static (of, self) => new Lazy<JsonContract>(() => self.Create(of)), this).Value;

    private JsonContract Create(Type type)
    {
        var contract = _resolver.ResolveContract(type);
        EnumConverter.ApplyToDeclared(contract, _resolver, akka.Converters);
        if (contract is JsonObjectContract members)
        {
            if (isForRequests && akka.DefaultValueHandling.HasFlag(DefaultValueHandling.Ignore))
                EnumConverter.IncludeZero(members);
            FormerMemberNames.Apply(members);
            UnknownMembers.Detect(members, isFirstFormat: true);
        }

        if (sorts)
            CanonicalOrder.Apply(contract);
        return contract;
    }
}

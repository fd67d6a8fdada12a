using Akka.Smr.Coordination.Etcd.Protos;
using Google.Protobuf;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>
/// Binds the KV service so that a transaction nested beyond protobuf's own limit gets a clear refusal. Requests are parsed before any
/// interceptor runs, and gRPC reports a parser's exception as an unexplained failure.
/// </summary>
internal sealed class KvBinder(ServiceBinderBase binder) : ServiceBinderBase
{
    /// <summary>Called by gRPC through <see cref="BindServiceMethodAttribute"/>.</summary>
    public static void Bind(ServiceBinderBase binder, KV.KVBase service) => KV.BindService(new KvBinder(binder), service);

    public override void AddMethod<TRequest, TResponse>(Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler)
    {
        var requests = Marshallers.Create(method.RequestMarshaller.ContextualSerializer, Parse);
        var guarded = new Method<TRequest, TResponse>(method.Type, method.ServiceName, method.Name, requests, method.ResponseMarshaller);
        binder.AddMethod(guarded, handler);

        TRequest Parse(DeserializationContext context)
        {
            try
            {
                return method.RequestMarshaller.ContextualDeserializer(context);
            }
            catch (InvalidProtocolBufferException invalid)
            {
                throw new RpcException(invalid.Message.Contains("levels of nesting", StringComparison.Ordinal)
                    ? Requests.TooDeep
                    : new Status(StatusCode.InvalidArgument, $"The request cannot be parsed: {invalid.Message}"));
            }
        }
    }
}

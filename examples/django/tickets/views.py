import pawl
from django.db import IntegrityError, connection, transaction
from django.http import HttpResponse, JsonResponse
from django.shortcuts import get_object_or_404
from django.urls import path
from django.utils.deprecation import MiddlewareMixin
from django.views.decorators.http import require_GET, require_http_methods

from .actors import Conflict, Show, checkout
from .models import Purchase


@require_GET
def seats(request, show):
    return JsonResponse(Show.ref(show).list())


@require_http_methods(["PUT"])
def hold(request, show, seat):
    Show.ref(show).hold(seat)
    return HttpResponse(status=204)


@require_http_methods(["PUT"])
def pay(request, show, seat):
    Show.ref(show).pay(seat)
    return HttpResponse(status=204)


@require_http_methods(["GET", "PUT"])
def purchase(request, id):
    if request.method == "GET":
        return HttpResponse(get_object_or_404(Purchase, id=id).status)
    try:
        # snippet: django-view
        with transaction.atomic():  # the checkout starts if, and only if, the purchase is committed
            Purchase.objects.create(id=id, account_id=request.GET.get("customer"), product_id=request.GET.get("product"))
            pawl.outbox(connection, checkout.ref(id))
        # end of snippet
    except IntegrityError as e:
        raise Conflict("the customer or the product is unknown, or the id is taken") from e
    return HttpResponse(status=202)


class Conflicts(MiddlewareMixin):
    def process_exception(self, request, e):
        return JsonResponse({"detail": str(e)}, status=409) if isinstance(e, Conflict) else None


urlpatterns = [
    path("shows/<show>", seats),
    path("shows/<show>/<seat>", hold),
    path("shows/<show>/<seat>/payment", pay),
    path("purchases/<id>", purchase),
]
